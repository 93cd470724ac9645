# ---------------------------------------------------------------------------
# Backups of /etc/pve without the keys of custom certificates. Such a key is often valid beyond this cluster, and the
# administrator has the original.
# CHAPTER keyless-copies {{ digest }}

# copy_database_without_keys PATH COPY: works like copy_database, but leaves out the custom certificates and keys of
# $certificate_nodes. The complete copy exists only in /run, so the keys never reach the disk of the backup.
copy_database_without_keys() {
    full_copy=/run/pvegen/config.db
    # shellcheck disable=SC2086 # one word for each node
    quoted_nodes=$(printf "'%s'," $certificate_nodes)
    rm -f "$full_copy" "$full_copy"-*
    (
        trap 'rm -f "$full_copy" "$full_copy"-*' EXIT
        trap 'exit 1' HUP INT TERM
        if ! copy_database "$1" "$full_copy"; then
            # No copy remains to be examined, so log whether the database is damaged.
            sqlite3 "$full_copy" 'PRAGMA quick_check'
            exit 1
        fi
        # A certificate without its key would make the other nodes expect the wrong fingerprint (get_node_fingerprint
        # in PVE/Cluster.pm). VACUUM drops the free pages, which may hold earlier keys. Its temporary files
        # must stay in memory too.
        TMPDIR=/run sqlite3 "$full_copy" "
            DELETE FROM tree WHERE name LIKE 'pveproxy-ssl.%'
                AND parent IN (SELECT inode FROM tree WHERE name IN (${quoted_nodes%,}));
            VACUUM" || exit 1
        cp "$full_copy" "$2" || exit 1
    )
}
