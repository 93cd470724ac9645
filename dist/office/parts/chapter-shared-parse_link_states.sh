# ---------------------------------------------------------------------------
# CHAPTER shared-parse_link_states 6becbc4268c13a74c99f24d1b07a63acb94eb55e8f12c15a2b292eac088ca172

# parse_link_states <STATISTICS: reads the output of "corosync-cmapctl -m stats", and prints "NODEID LINK CONNECTED" for
# each link that corosync has loaded. It has only one link for this node itself (stats_knet_add_member in stats.c).
parse_link_states() {
    sed -n 's/^stats[.]knet[.]node\([0-9]*\)[.]link\([0-9]*\)[.]connected .* = \([01]\)$/\1 \2 \3/p'
}

