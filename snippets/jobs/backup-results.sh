# ---------------------------------------------------------------------------
# The results of backup jobs on this node, from the scheduler's state files and the task history.
# CHAPTER backup-results {{ digest }}

# shellcheck disable=SC2016 # awk text
awk_backup_failure={{ awk("jobs/backup_failure") }}

# check_backup_results ID: reports whether the backup job of the previous line has failed, or names a missing guest.
check_backup_results() {
    read_job_options "${thing:-}" || return 0
    case $(get_job_option enabled) in 0 | no | off | false) return 0 ;; esac
    case $(get_job_option node) in '' | "$node") ;; *) return 0 ;; esac
    # Such a guest fails every run (vzdump in PVE::API2::VZDump).
    for named_guest in $(get_job_option vmid | tr -c '0-9' ' '); do
        if [ -z "$(find_guest_node "$named_guest")" ]; then
            note_warning {{ m("backup.missing_guest", id=v("$1"), guest=v("$named_guest")) }}
        fi
    done
    job_error=$(print_backup_failure "$1" "$(get_job_option storage)")
    if [ -z "$job_error" ]; then return 0; fi
    report_job_failure {{ fault("backup.last_run", id=v("$1"), name=v("$node")) }} "$job_error" {{ m("backup.last_run_do") }}
}

# print_backup_failure ID STORAGE: prints the result of the awk program above. Before Proxmox VE 7.1 a job has no state.
print_backup_failure() {
    {
        read_json "/var/lib/pve-manager/jobs/vzdump-$1.json"
        grep -a -h -s -F -e :vzdump: /var/log/pve/tasks/index.1 /var/log/pve/tasks/index
    } | awk -v Logs=/var/log/pve/tasks -v Storage="$2" "$awk_backup_failure"
}
