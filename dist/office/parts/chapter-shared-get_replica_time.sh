# ---------------------------------------------------------------------------
# CHAPTER shared-get_replica_time 03f93100a19dbd592e0f0e3bb764b5c1e5b1ddda4c7d91026f41e7ef63bab999

# get_replica_time VMID <SNAPSHOTS: prints when the guest's disks were last replicated, in seconds since 1970; nothing
# without a replica. The oldest disk counts. The names are those of replication_snapshot_name in PVE::ReplicationState.
get_replica_time() {
    awk -F @ -v guest="$1" '
        $2 ~ ("^__replicate_" guest "-[0-9]+_[0-9]+__$") {
            split($2, part, "_")
            if (!($1 in newest) || part[5] + 0 > newest[$1] + 0) newest[$1] = part[5]
        }
        END {
            for (disk in newest) if (oldest == "" || newest[disk] + 0 < oldest + 0) oldest = newest[disk]
            if (oldest != "") print oldest
        }'
}

