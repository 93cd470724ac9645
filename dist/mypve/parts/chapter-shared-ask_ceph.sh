# ---------------------------------------------------------------------------
# CHAPTER shared-ask_ceph 2f79664a6fca7e7c35f0a8f6c394a82cb55653ee118b9ff03b78cc95d91a730f

# ask_ceph WORD...: prints Ceph's answer; fails without one. A node has no /etc/ceph/ceph.conf until pveceph has created
# a service on it (PVE::Ceph::Tools, setup_pve_symlinks).
ask_ceph() {
    [ -e /etc/pve/ceph.conf ] || return 1
    run_query timeout 30 ceph -c /etc/pve/ceph.conf "$@" --connect-timeout 10 </dev/null && return 0
    set -- "$?"
    # Until it has a monitor, Ceph cannot answer, and has no objects.
    has_ceph_monitor || accept_failed_queries
    return "$1"
}

