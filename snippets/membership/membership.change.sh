# --- State-changing functions of cluster membership

# run_pvecm WORD...: backs up /etc/pve, then runs pvecm. ^C does not reach pvecm, because timeout gives it its own
# process group.
run_pvecm() {
    copy_cluster
    run pvecm ${password:+with_password} timeout -k 10 "$limit_join" pvecm "$@"
}

# copy_cluster: backs up /etc/pve and corosync's key and configuration to copies/DATE. The last five distinct copies are
# kept.
copy_cluster() {
    copies=$state_dir/copies
    new_copy=$copies/$(date -u +%Y-%m-%dT%H%M%SZ)
    last_copy=$(list_copies_by_age "$new_copy" | head -n 1)
    umask 077
    { rm -rf "$copies/.new" && mkdir -p "$copies/.new"; } || cannot_write "$copies"
    run sqlite3 "${database_copier:-copy_database}" /var/lib/pve-cluster/config.db "$copies/.new/config.db" ||
        stop {{ m("cluster.no_copy") }} {{ m("cluster.no_copy_do", copies=v("$copies")) }}
    if is_member; then cp /etc/corosync/authkey /etc/corosync/corosync.conf "$copies/.new" || cannot_write "$copies"; fi
    flush_all
    { rm -rf "$new_copy" && mv "$copies/.new" "$new_copy"; } || cannot_write "$copies"
    umask 022
    # An identical copy replaces the previous one. Within one second, both have the same name.
    if [ "$new_copy" != "$last_copy" ] && diff -r -q "$new_copy" "$last_copy" >/dev/null 2>&1; then
        rm -r "$last_copy"
    fi
    list_copies_by_age "$new_copy" | tail -n +6 | xargs -r rm -r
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

# list_copies_by_age NEW: prints all copies, newest first. Those dated later than NEW were made with a wrong clock, and
# count as old.
list_copies_by_age() {
    # A temporary prefix sorts them: 0 for those, 1 for all others.
    find "${1%/*}" -maxdepth 1 -name '2*' 2>/dev/null | awk -v new="$1" '{ print ($0 <= new) $0 }' | sort -r | cut -c 2-
}
