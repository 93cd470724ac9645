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
