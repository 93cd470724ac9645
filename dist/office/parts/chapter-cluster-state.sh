# ---------------------------------------------------------------------------
# Copies of /etc/pve and of corosync's files, from which dead_cluster.sh restores a node.
# CHAPTER cluster-state 19a265f7ae27649375fd8a487310b970a14f42e4f1b3549caa34e0f77a858aa4

# sort_copies_by_age NEW <NAMES: prints the names, newest first. Copies that are dated later than NEW were made with a
# wrong clock, and count as old.
sort_copies_by_age() {
    # A temporary prefix sorts them: 0 for those, 1 for all others.
    awk -v new="$1" '{ print ($0 <= new) $0 }' | sort -r | cut -c 2-
}

# --- Making a copy

# copy_cluster_state FOLDER: copies the pmxcfs database and, on a member, corosync's key and configuration.
copy_cluster_state() {
    "${database_copier:-copy_database}" /var/lib/pve-cluster/config.db "$1/config.db" || return 1
    if is_member; then cp /etc/corosync/authkey /etc/corosync/corosync.conf "$1"; fi
}

# copy_database PATH COPY: makes a consistent copy of the pmxcfs database and its write-ahead log. Never open the live
# database with SQLite: pmxcfs holds no locks (main in pmxcfs.c), so SQLite would delete the log, and later changes
# would be lost.
copy_database() {
    # The copy is good if neither file has changed meanwhile.
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        cp "$1" "$2" || return 1
        cp "$(existing "$1-wal")" "$2-wal" || return 1
        if cmp -s "$1" "$2" && cmp -s "$(existing "$1-wal")" "$2-wal"; then
            sqlite3 "$2" 'PRAGMA journal_mode=DELETE; PRAGMA quick_check' | grep -x ok
            return
        fi
        sleep 1
    done
    return 1
}

