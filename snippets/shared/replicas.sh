# The replicas of guests. SNAPSHOTS is the output of "zfs list -H -t snapshot -o name" on the node with the replica.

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

# format_replica_age VMID NODE TIME: prints a sentence about the replica on NODE. TIME is from get_replica_time.
format_replica_age() {
    if [ -z "$3" ]; then
        printf '%s' "No replication snapshot was found on $2, so the replica may be missing"
    else
        replica_minutes=$((($(date +%s) - $3) / 60))
        if [ "$replica_minutes" -lt 120 ]; then
            printf '%s' "The replica on $2 is $((replica_minutes > 0 ? replica_minutes : 0)) min old"
        elif [ "$replica_minutes" -lt 2880 ]; then
            printf '%s' "The replica on $2 is $((replica_minutes / 60)) hours old"
        else
            printf '%s' "The replica on $2 is $((replica_minutes / 1440)) days old"
        fi
    fi
    if is_replication_disabled "$1" "$2"; then printf '%s' ', and its job is disabled'; fi
    printf '.\n'
}

# is_replication_disabled VMID NODE: returns whether the job that replicates the guest to NODE is disabled.
is_replication_disabled() {
    read_sections /etc/pve/replication.cfg | awk -v guest="$1" -v node="$2" '
        index($1, guest "-") != 1 { next }
        $3 == "target" && $4 == node { job = $1 }
        $3 == "disable" && $4 == 1 { is_disabled[$1] = 1 }
        END { exit !(job in is_disabled) }'
}

# format_replication_stop VMID: prints the commands that disable the guest's jobs, on one line. After a restore from a
# backup, a job would delete the replicas of disks that the guest no longer has (prepare_local_job in PVE::CLI::pvesr).
format_replication_stop() {
    read_replication_jobs | awk -v guest="$1" '
        $2 == guest { commands = commands (commands == "" ? "" : "; ") "pvesr disable " $1 }
        END { if (commands != "") print commands }'
}
