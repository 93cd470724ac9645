# --- Changing node options

# set_node_option OPTION VALUE: records the option's value, and sets the new one. An empty value unsets it.
set_node_option() {
    record_entry "$1" "$(get_node_option "$1")"
    if are_earlier_notes "$1" "$2"; then
        run "$1" with_earlier_notes pvenode config set --description || return 1
    else
        with_node_option "$1" "$2" run "$1" with_decoded_value pvenode config set || return 1
    fi
    [ "$(get_node_option "$1")" = "$2" ]
}

# with_earlier_notes COMMAND...: appends the recorded notes to the command, so that the log does not have them.
with_earlier_notes() {
    with_decoded_value "$@" "$(read_entry description)"
}

# record_node_option_value OPTION: records the checksum of its present value.
record_node_option_value() {
    has_applied_node_option "$1" || save "$state_dir/$1.applied" "$(get_node_option "$1" | sha256sum)$line_break"
}

# forget_node_option_value OPTION: removes that record. The entry goes first, as it would be undone without a checksum.
forget_node_option_value() {
    forget_entry "$1"
    rm -f "$state_dir/$1.applied"
}

# with_decoded_value COMMAND...: runs the command in a UTF-8 locale, with the %XX escapes of its last word decoded. Host
# code cannot use in_utf8, which is in a chapter.
with_decoded_value() {
    # shellcheck disable=SC2016 # for perl
    env LC_ALL="$(locale -a | grep -i -m 1 -e 'utf-*8')" perl -e '
        $ARGV[-1] =~ s/%([0-9A-F]{2})/chr hex $1/ge;
        exec { $ARGV[0] } @ARGV or exit 127' "$@"
}

