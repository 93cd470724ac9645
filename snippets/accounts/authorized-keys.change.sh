# add_key_of OWNER LINE ENTRY: appends the line to the authorized_keys file.
add_key_of() {
    present_keys=$(print_key_file_of "$1") || return 1
    record_entry "$3" added
    write_key_file_of "$1" "${present_keys:+$present_keys$line_break}$2" "$(get_key_file "$1")"
}
