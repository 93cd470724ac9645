# ---------------------------------------------------------------------------
# CHAPTER shared-read_replication_jobs d9f86e084874ca7418b556697ef117ec7843b925d29c5132982973ea3eef3be4

# read_replication_jobs: prints "JOB VMID TARGET" for each replication job (PVE::ReplicationConfig).
read_replication_jobs() {
    read_sections /etc/pve/replication.cfg | awk '$3 == "target" { print $1, substr($1, 1, index($1, "-") - 1), $4 }'
}

