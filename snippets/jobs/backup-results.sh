# ---------------------------------------------------------------------------
# Whether this node's backup jobs can succeed, and their results, from the scheduler's state files and the task logs.
# CHAPTER backup-results {{ digest }}
{!# read_json prints a line "PATH VALUE" for each value, such as "/state started". A UPID is the ID of a Proxmox VE
    task. jobs/backup_guests.awk defines the records of list_backup_guests. #!}

# shellcheck disable=SC2016 # awk text
awk_backup_guests={{ awk("jobs/backup_guests") }}

# shellcheck disable=SC2016 # awk text
awk_vzdump_defaults={{ awk("jobs/vzdump_defaults") }}

# shellcheck disable=SC2016 # awk text
awk_backup_failure={{ awk("jobs/backup_failure") }}

# check_backup_results: reports the enabled jobs that cannot succeed, or have left guests of this node without a backup.
# It starts no process on a node without jobs and guests.
check_backup_results() {
    if [ "$phase" != want ] || ! has_backup_subjects; then return 0; fi
    while read -r backup_record backup_job backup_fields; do
        case $backup_record in
            missing) report_missing_backup_guest "$backup_job" "$backup_fields" ;;
            job)
                # shellcheck disable=SC2086 # split into words
                check_backup_job "$backup_job" $backup_fields
                ;;
            storage) expect_backup_storage "$backup_job" "$backup_fields" ;;
            empty) add_closing_note {{ m("backup.no_guest", id=v("$backup_job")) }} ;;
            unsaved) add_closing_note {{ m("backup.no_job", count=v("$backup_job"), guests=v("$backup_fields")) }} ;;
        esac
    done <<END
$(list_backup_guests)
END
}

# has_backup_subjects: returns whether the cluster has named jobs, or this node has guests.
has_backup_subjects() {
    for backup_subject in /etc/pve/jobs.cfg "/etc/pve/nodes/$node"/*/[1-9]*.conf; do
        if [ -s "$backup_subject" ]; then return 0; fi
    done
    return 1
}

# list_backup_guests: prints records such as "missing ID VMID" and "job ID TARGET SELECTION GUEST...".
list_backup_guests() {
    {
        printf '%s\n' /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf
        read_user_entries | grep -a -e '^pool:'
        read_sections /etc/pve/jobs.cfg
        list_cron_jobs | awk "$awk_sections"'{ print "vzdump.cron", SectionType, Key, Value }'
    } | awk -v Node="$node" -v Defaults=/etc/vzdump.conf "$awk_vzdump_defaults$awk_backup_guests"
}

# report_missing_backup_guest ID VMID: reports a guest that makes each run of the job fail. A described job may name a
# guest that has yet to be created, for which the record of references has the identity "none".
report_missing_backup_guest() {
    if query_file "$guest_record" | grep -q -e "^job/[^ :]* $2 none "; then
        note_warning {{ m("backup.missing_guest", id=v("$1"), guest=v("$2")) }}". "{{ m("backup.missing_guest_do") }}
    else
        report_job_failure {{ fault("backup.missing_guest", id=v("$1"), guest=v("$2")) }} '' {{ m("backup.missing_guest_do") }}
    fi
}

# check_backup_job ID TARGET SELECTION GUEST...: reports the guests that the job has failed to save. The jobs of
# vzdump.cron have no state, and so no result.
check_backup_job() {
    record_tested {{ m("area.backups") }}
    report_stalled_backup "$1"
    backup_failure=$(print_backup_failure "$@")
    if [ -z "$backup_failure" ]; then return 0; fi
    report_job_failure {{ fault("backup.last_run", id=v("$1"), name=v("$node"), guests=v("${backup_failure%%|*}"), not_in_id="guests") }} \
        "${backup_failure#*|}" {{ m("backup.last_run_do") }}
}

# report_stalled_backup ID: reports a run whose log has not grown for two days. Nothing else would: the scheduler starts
# no further run, and sends no mail (starting_job in PVE::Jobs).
report_stalled_backup() {
    # A task's log is in the folder named by the last digit of its start time, the fifth field of its UPID.
    running_log=$(read_json "/var/lib/pve-manager/jobs/vzdump-$1.json" | awk '
        { state[$1] = $2 }
        END {
            split(state["/upid"], fields, ":")
            if (state["/state"] == "started") print substr(fields[5], 8) "/" state["/upid"]
        }')
    if [ -z "$running_log" ]; then return 0; fi
    running_log=/var/log/pve/tasks/$running_log
    if [ -z "$(find "$running_log" -prune -type f -mmin +2880 2>/dev/null)" ]; then return 0; fi
    report_job_failure {{ fault("backup.stalled", id=v("$1"), name=v("$node")) }} "$running_log" {{ m("backup.stalled_do") }}
}

# print_backup_failure ID TARGET SELECTION GUEST...: prints "GUESTS|ERROR" if the job's last run has failed, and these
# guests have had no backup since. It must run in a subshell.
print_backup_failure() {
    backup_state=/var/lib/pve-manager/jobs/vzdump-$1.json backup_target=$2 backup_selection=$3
    shift 3
    {
        read_json "$backup_state"
        query_file /var/log/pve/tasks/index.1 /var/log/pve/tasks/index | grep -a -F -e :vzdump:
    } | awk -v Target="$backup_target" -v Selection="$backup_selection" -v Guests="$*" \
        -v Logs=/var/log/pve/tasks -v Defaults=/etc/vzdump.conf "$awk_vzdump_defaults$awk_backup_failure"
}
