step_mirror() {
    reads_interfaces_file {{ package }} {{ before }} || return 0
    want_file /etc/network/interfaces {{ mirror | heredoc }}
}
