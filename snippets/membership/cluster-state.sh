# ---------------------------------------------------------------------------
# Copies of /etc/pve and of corosync's files, from which dead_cluster.sh restores a node.
# CHAPTER cluster-state {{ digest }}

# sort_copies_by_age NEW <NAMES: prints the names, newest first. Copies that are dated later than NEW were made with a
# wrong clock, and count as old.
sort_copies_by_age() {
    # A temporary prefix sorts them: 0 for those, 1 for all others.
    awk -v new="$1" '{ print ($0 <= new) $0 }' | sort -r | cut -c 2-
}
