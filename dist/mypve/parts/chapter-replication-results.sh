# ---------------------------------------------------------------------------
# The results of the replication jobs of this node's guests. "pvesr status" is not used, because it can write the
# configuration (job_status in PVE::ReplicationState).
# CHAPTER replication-results 50ed8fff0b2de465745b34c8d5b8fcc2fe1bebfc91608f2801ca6b2765563783

# check_replication_results: tests the enabled jobs of this node's guests.
check_replication_results() {
    if [ "$phase" != want ]; then return 0; fi
    while read -r replication_job job_guest replication_target; do
        # The state of a guest that has left stays until the next run (purge_old_states).
        if [ -z "$replication_job" ] || [ "$(find_guest_node "$job_guest")" != "$node" ]; then continue; fi
        check_replication_job "$replication_job" "$replication_target"
        record_tested 'replication'
    done <<END
$(read_replication_jobs enabled)
END
}

# check_replication_job ID TARGET: reports a job that cannot run, or has failed three times in a row. Proxmox VE retries
# after 5 and 10 minutes, so a reboot of the target is no fault.
check_replication_job() {
    job_target=$2
    absent_storages=$(list_storages_absent_from "$job_target" "${1%-*}" | paste -s -d ' ' -)
    if [ -n "$absent_storages" ]; then
        report_job_failure --fault "replication.no_storage|id=$1|target=$job_target|storages=$absent_storages" "replication job $1 cannot run, because its target $job_target lacks these storages of the guest: $absent_storages" '' \
            "Create the pool on $job_target if it is missing. Then enable each storage there: add $job_target to nodes in its [[storage]], or under Datacenter > Storage."
        return 0
    fi
    replication_path=/${1%-*}/local_$job_target
    replication_state=$(read_json /var/lib/pve-manager/pve-replication-state.json)
    case $(printf '%s\n' "$replication_state" | select_value "$replication_path/fail_count") in
        '' | 0 | 1 | 2) return 0 ;;
    esac
    job_error=$(printf '%s\n' "$replication_state" | select_value "$replication_path/error")
    report_job_failure --fault "replication.last_runs|id=$1" "replication job $1 has failed at least three times in a row" "$job_error" "See /var/log/pve/replicate/$1 on $node. Fix the cause, then run there: pvesr schedule-now $1"
}

# list_storages_absent_from TARGET VMID: prints the storages of this node's guest that are replicated, but not enabled
# on the target. Proxmox VE creates such a job, and each run fails (prepare_local_job in PVE::CLI::pvesr).
list_storages_absent_from() {
    { read_storages | sed 's/^/storage /' && list_attached_disks "$node" "$2" | sed 's/^/disk /'; } |
        awk -v target="$1" '
            $1 == "storage" {
                id = $2; is_shared = $4; is_enabled = $5; nodes = $6
                is_on_target = nodes == "-" || index("," nodes ",", "," target ",")
                is_absent[id] = !is_shared && !(is_enabled && is_on_target)
            }
            $1 == "disk" {
                is_replicated = $6; id = substr($7, 1, index($7, ":") - 1)
                if (is_replicated && is_absent[id] && !seen[id]++) print id
            }'
}

