
# --- The options of described keys

# want_key_options OWNER FINGERPRINT LINE OPTIONS ENTRY: ensures that each line with the key has exactly these options,
# because sshd tries them all. A key that was never described with options keeps those that it has.
want_key_options() {
    if [ -z "$4" ] && ! has_entry "$5:options"; then return 0; fi
    if [ -n "$4" ]; then report_other_key_options "$1" "$2" "$4"; fi
    if has_only_options "$1" "$2" "$4" "$(get_key_file "$1")"; then
        if [ "$1" != root ] || [ -n "$makes" ]; then adopt_entry "$5:options" "$(encode_key_lines "$1" "$2")"; fi
    elif [ "$1" != root ]; then
        want_key_lines "$1" "$2" "$3" "$5:options"
    elif ! is_made_here; then
        return 0
    elif [ -n "$4" ] && [ "$(judge_root_key "$2" "$(list_node_keys)")" != other ]; then
        leave_access {{ fault("key.node_options", fingerprint=v("$2")) }} {{ m("key.node_options_do") }}
    else
        want_key_lines "$1" "$2" "$3" "$5:options"
    fi
}

# report_other_key_options OWNER FINGERPRINT OPTIONS: reports a further key file that has the key with other options.
report_other_key_options() {
    set -- "$1" "$2" "$(list_key_files_of "$1" | while read -r _ further_file; do
        [ "$further_file" = "$(get_key_file "$1")" ] || has_only_options "$@" "$further_file" ||
            printf '%s\n' "$further_file"
    done | head -n 1)"
    if [ -z "$3" ]; then return 0; fi
    leave_revocation "$(name_key "$@")" {{ fault("key.other_options", name=v("$1"), fingerprint=v("$2"), path=v("$3")) }} \
        {{ m("key.other_options_do", path=v("$3")) }}
}

# has_only_options OWNER FINGERPRINT OPTIONS PATH: returns whether the file has no line with the key and other options.
has_only_options() {
    set -- "${3:+$3 }$(list_keys_of "$1" "$4" | awk -v key="$2" '$1 == key { print $4, $5; exit }')" \
        "$(print_key_lines "$1" "$2" "$4")"
    printf '%s' "$2" | start=$1 awk '{ sub(/^[ \t]+/, "") } index($0, ENVIRON["start"]) != 1 { exit 1 }'
}
