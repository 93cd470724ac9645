step_mirror() {
    # Only older versions of this package need /etc/network/interfaces beside etcnet's files.
    reads_interfaces_file {{ package }} {{ before }} || return 0
    want_file /etc/network/interfaces {{ mirror | heredoc }}
}
