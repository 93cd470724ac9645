# APT's source files. An entry is one line "TYPE URI SUITE COMPONENT...", or in the deb822 format a paragraph (stanza).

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

# normalize_apt_sources NAME [FILE]: prints the fields, entries and comments of a source file in a form for comparisons.
# It is the same after the web interface has disabled and enabled an entry, which changes the spacing and the order of
# fields, and adds "Enabled: true" (set_enabled, write_stanza and write_one_line in the crate proxmox-apt).
normalize_apt_sources() {
    # shellcheck disable=SC2016 # awk text
    awk -v is_deb822="$(case $1 in *.sources) echo 1 ;; *) ;; esac)" '
        function end_field() {
            if (field != "" && tolower(field) !~ /^enabled: ?(true|yes)$/) print stanza, field
            field = ""
        }
        { is_continuation = /^[ \t]/; $1 = $1 }
        /^#/ { print; next }
        $0 == "" { end_field(); next }
        !is_deb822 { sub(/\[ /, "["); sub(/ \]/, "]"); print; next }
        is_continuation { field = field " " $0; next }
        { stanza += (field == ""); end_field(); field = $0 }
        END { end_field() }' "${2:--}" | sort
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

# classify_apt_sources RELEASE ["MIRROR..."] <ENTRIES: finds what each repository is, from its suite and address. A
# MIRROR is known to be Debian's. The input is the records of read_apt_sources for all source files, each preceded by
# its path. The output has such a record for each URI and suite, without a final slash in the URI, and with three more
# fields. They are empty where they are unknown:
#   kind      proxmox, ceph, system or security
#   release   Debian's codename, or ALT's branch
#   age       older, same or newer, compared with RELEASE
classify_apt_sources() {
    # shellcheck disable=SC2016 # awk text
    awk -F '\t' -v current="$1" -v mirrors=" ${2:-} " '
        function get_release(uri, suite,    path) {
            path = uri "/" suite "/"
            if (match(path, /\/([pc][0-9][0-9.f]*\/+branch|[Ss]isyphus)\//)) suite = substr(path, RSTART + 1)
            else if (!(get_stem(suite) in Rank)) return ""
            return get_stem(suite)
        }
        function get_stem(suite) {
            sub(/[-\/].*/, "", suite)
            return suite
        }
        function get_rank(release) {
            if (release ~ /^[Ss]isyphus$/) return 1000
            if (release ~ /^p[0-9]+$/) return substr(release, 2) + 0
            return release in Rank ? Rank[release] : 0
        }
        function get_age(release) {
            if (release == "" || current == "") return ""
            if (release == current) return "same"
            if (!get_rank(release)) return ""
            return get_rank(release) < get_rank(current) ? "older" : "newer"
        }
        # Returns what follows the name in a suite of Debian, "-" for nothing, and "" for an entry that is not Debian.
        function get_debian_part(suite, components,    stem) {
            stem = get_stem(suite)
            if (!(stem in Rank) && stem !~ /^((old)*stable|testing|unstable|sid)$/) return ""
            if (components !~ /(^|[ \/])(main|contrib|non-free|non-free-firmware)( |$)/) return ""
            return suite == stem ? "-" : substr(suite, length(stem) + 1)
        }
        function get_kind(uri, suite, components,    part) {
            if (uri ~ /[^\/]\/ceph-([a-z]+$|(nautilus|octopus|pacific|quincy|reef|squid|tentacle|umbrella)\/)/)
                return "ceph"
            if (components ~ /^pve-?(enterprise|no-subscription|test)/) return "proxmox"
            if (suite ~ /^[pc][0-9.f]+\/branch\//) return "system"
            if (uri ~ /\/[pc][0-9.f]+\/+branch$/ && components ~ /(^| )classic( |$)/) return "system"
            part = get_debian_part(suite, components)
            if (part == "-security" || part == "/updates") return "security"
            if (part != "-" && part !~ Additions) return ""
            if (uri in IsDebian || uri ~ /^[a-z+]+:\/\/([^\/]*[.])?debian[.][a-z]+\/debian$/) return "system"
            # Vendors also use HOST/debian with a codename and "main". So this counts only on a node without a mirror.
            if (HasMirror || !(suite in Rank) || components !~ /^(main|contrib|non-free|-firmware| )+$/) return ""
            sub(/^[a-z+]+:\/\/[^\/]*/, "", uri)
            return uri ~ /^\/(debian|debian\/packages|etc\/apt\/mirrors\/debian[.]list)$/ ? "system" : ""
        }
        # A mirror may have only one suite. proxmox-offline-mirror suggests the folder in the last pattern.
        function is_known_mirror(path, uri) {
            if (index(mirrors, " " uri " ") || path ~ /\/pvegen-system[.](list|sources)$/) return 1
            return uri ~ /\/debian_[a-z]+_main\/[^\/]+$/
        }
        BEGIN {
            OFS = "\t"
            Additions = "^-(updates|proposed-updates|backports|backports-sloppy)$"
            total = split("wheezy jessie stretch buster bullseye bookworm trixie forky duke", names, " ")
            for (i = 1; i <= total; i++) Rank[names[i]] = i
            if (current ~ /^[a-z]+$/ && !(current in Rank)) Rank[current] = total + 1
        }
        {
            # The fields are PATH FIRST-LINE LAST-LINE TYPES URIS SUITES COMPONENTS.
            uri_count = split($5, uris, " ")
            suite_count = split($6, suites, " ")
            for (i = 1; i <= uri_count; i++) for (j = 1; j <= suite_count; j++) {
                sub(/\/+$/, "", uris[i])
                Entry[++Count] = $1 OFS $2 OFS $3 OFS $4 OFS uris[i] OFS suites[j] OFS $7
                # Only Debian and its mirrors have these suites.
                if (get_debian_part(suites[j], $7) ~ Additions) IsDebian[uris[i]] = 1
                if (get_debian_part(suites[j], $7) == "-updates") HasMirror = 1
                if (is_known_mirror($1, uris[i])) IsDebian[uris[i]] = HasMirror = 1
            }
        }
        END {
            for (i = 1; i <= Count; i++) {
                $0 = Entry[i]
                print $0, get_kind($5, $6, $7), get_release($5, $6), get_age(get_release($5, $6))
            }
        }'
}

# list_apt_entries NAME [FILE]: prints the records of read_apt_sources, each preceded by NAME.
list_apt_entries() {
    read_apt_sources "$@" | path=$1 awk '{ print ENVIRON["path"] "\t" $0 }'
}
