# find_chrony_conf: prints the path of the main file, which is Debian's or ALT's.
find_chrony_conf() {
    if [ -f /etc/chrony/chrony.conf ]; then echo /etc/chrony/chrony.conf; else echo /etc/chrony.conf; fi
}

# list_chrony_directives [FILE [DEPTH]]: prints "PATH LINE-NUMBER pvegen|site DIRECTIVE ARGUMENT..." for the main file
# and all that it includes. The directive is in lower case, and "pvegen" marks the lines of our blocks. See
# parse_include, parse_confdir, reload_source_dirs and MAX_INCLUDE_LEVEL in chrony's conf.c.
list_chrony_directives() {
    parsed_file=${1:-$(find_chrony_conf)} include_depth=${2:-1}
    if [ ! -f "$parsed_file" ] || [ "$include_depth" -gt 10 ]; then return 0; fi
    awk '
        /^# (BEGIN|END) pvegen / { is_ours = $2 == "BEGIN" }
        { gsub(/\r/, " ") }
        NF && $1 !~ /^[!;#%]/ { $1 = tolower($1); print FNR, (is_ours ? "pvegen" : "site"), $0 }' "$parsed_file" |
        while read -r directive_line directive_owner directive_name directive_arguments; do
            printf '%s\n' "$parsed_file $directive_line $directive_owner $directive_name${directive_arguments:+ $directive_arguments}"
            case $directive_name in
                include) included_suffix='' ;;
                confdir) included_suffix='/*.conf' ;;
                sourcedir) included_suffix='/*.sources' ;;
                *) continue ;;
            esac
            for included_path in $directive_arguments; do
                for included_file in ${included_path%/}$included_suffix; do
                    (list_chrony_directives "$included_file" "$((include_depth + 1))")
                done
            done
        done
}

