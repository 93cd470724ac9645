step_qdevice() {
    # On {{ maker }}, runs "pvecm qdevice setup {{ address }}" unless the cluster has it. That edits /etc/pve/corosync.conf,
    # creates /etc/corosync/qdevice/net/nssdb and starts corosync-qdevice on every node, and reloads corosync.
    want_device {{ maker }} {{ address }}{{ ' ' | sh if options }}{{ options }}
}
