# ---------------------------------------------------------------------------
# CHAPTER shared-load_corosync_conf 659f719e079411ce264ccd2b997ca2834441c43059110c8dd32546748ff776d0

# load_corosync_conf <COROSYNC.CONF: sets these variables (parse_conf in PVE::Corosync):
#   corosync_cluster  the name of the cluster
#   corosync_nodes    the names of the nodes, on one line
#   corosync_votes    the sum of their votes
#   corosync_qdevice  the address of the QDevice; "-" if it has none, and nothing without a QDevice
#   corosync_links    the lines of print_corosync_links
#   corosync_options  a line "SECTION KEY VALUE" for each other option, except the secret key. SECTION is the innermost.
load_corosync_conf() {
    parse_corosync_conf "$(run_query remove_blanks)"
}

