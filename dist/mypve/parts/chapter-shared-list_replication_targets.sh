# ---------------------------------------------------------------------------
# CHAPTER shared-list_replication_targets 6c3997dbf5d986b401f7ec5a3708890ed2aa62a47172b8986a660ecef1e49e26

# list_replication_targets VMID: prints the nodes that the guest's disks are replicated to.
list_replication_targets() {
    read_replication_jobs | awk -v guest="$1" '$2 == guest { print $3 }'
}

