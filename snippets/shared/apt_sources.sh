# read_apt_sources NAME [FILE]: prints one record for each enabled entry of an APT source file, or of the standard
# input. A NAME that ends in ".sources" selects the deb822 format. The fields are separated by tabs: the entry's first
# and last line number, its types, URIs, suites and components (ParseLine and ParseStanza in APT's sourcelist.cc).
read_apt_sources() {
    # shellcheck disable=SC2016 # awk text
    awk -v is_deb822="$(case $1 in *.sources) echo 1 ;; *) ;; esac)" '
        function end_stanza() {
            if (first && tolower(field["enabled"]) !~ /^(no|false|off|without|0|disable)$/)
                print first, last, field["types"], field["uris"], field["suites"], field["components"]
            first = 0
            split("", field)
        }
        function join_words(text) {
            gsub(/[ \t\r]+/, " ", text)
            gsub(/^ | $/, "", text)
            return text
        }
        BEGIN { OFS = "\t" }
        is_deb822 && /^[ \t\r]*$/ { end_stanza(); next }
        is_deb822 {
            last = NR
            if (/^#/) next
            if (!first) first = NR
            if (match($0, /^[^ \t:]+:/)) {
                name = tolower(substr($0, 1, RLENGTH - 1))
                field[name] = ""
                $0 = substr($0, RLENGTH + 1)
            }
            field[name] = join_words(field[name] " " $0)
            next
        }
        $1 ~ /^(deb|rpm)(-src|-dir)?$/ {
            # Brackets hold options, the name of a signer, or the label of a CD-ROM.
            gsub(/\[[^]]*\]/, "")
            sub(/[ \t]#.*/, "")
            $0 = components = join_words($0)
            sub(/^[^ ]+ [^ ]+ [^ ]+ ?/, "", components)
            print NR, NR, $1, $2, $3, components
        }
        END { end_stanza() }' "${2:--}"
}

# disable_apt_sources NAME RECORDS [FILE]: prints the source file with these entries of read_apt_sources disabled.
disable_apt_sources() {
    # shellcheck disable=SC2016 # awk text
    awk -v is_deb822="$(case $1 in *.sources) echo 1 ;; *) ;; esac)" \
        -v ranges="$(printf '%s\n' "$2" | cut -f 1,2 | tr '\n' ' ')" '
        BEGIN { for (n = split(ranges, bound, " "); n > 0; n -= 2) end_of[bound[n - 1]] = bound[n] }
        NR in end_of { last = end_of[NR] + 0 }
        NR > last { print; next }
        !is_deb822 { print "# " $0; next }
        tolower($0) !~ /^enabled:/ { print }
        NR == last { print "Enabled: no" }' "${3:--}"
}

# change_apt_source NAME SUITE COMPONENTS <ENTRY: prints one entry of the source file NAME with another suite and other
# components, for binary packages only. Its URIs and options stay.
change_apt_source() {
    # shellcheck disable=SC2016 # awk text
    awk -v is_deb822="$(case $1 in *.sources) echo 1 ;; *) ;; esac)" -v suite="$2" -v components="$3" '
        !is_deb822 {
            match($0, /(deb|rpm)[ \t]+(\[[^]]*\][ \t]*)?[^ \t]+/)
            print substr($0, RSTART, RLENGTH), suite, components
            next
        }
        NR == 1 { print "Types: deb" }
        /^#/ { next }
        /^[^ \t]/ { is_replaced = tolower($0) ~ /^(types|suites|components):/ }
        !is_replaced { print }
        END { if (is_deb822) print "Suites: " suite "\nComponents: " components "\n" }'
}
