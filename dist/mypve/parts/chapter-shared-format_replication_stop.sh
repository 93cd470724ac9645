# ---------------------------------------------------------------------------
# CHAPTER shared-format_replication_stop 3509c3079c09311c17bd5ec9b5dbfcac13a8ed87d0a2235a554da79c82f14262

# format_replication_stop VMID: prints the commands that disable the guest's jobs, on one line. After a restore from a
# backup, a job would delete the replicas of disks that the guest no longer has (prepare_local_job in PVE::CLI::pvesr).
format_replication_stop() {
    read_replication_jobs | awk -v guest="$1" '
        $2 == guest { commands = commands (commands == "" ? "" : "; ") "pvesr disable " $1 }
        END { if (commands != "") print commands }'
}

