# ---------------------------------------------------------------------------
# CHAPTER shared-print_corosync_links 8bdcf4bd0ccb821dbf19da81bf6d10677a0e10cdef5b7a1342e3cc7406f31c6e

# print_corosync_links <COROSYNC.CONF: prints "NODE NUMBER ADDRESS" for each link of each node, by link number. ADDRESS
# may be a host name. A node without a name is known by its first link.
print_corosync_links() {
    load_corosync_conf
    printf '%s' "$corosync_links"
}

