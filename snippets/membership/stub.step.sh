step_stub() {
    want_no_example /etc/corosync/corosync.conf
}
