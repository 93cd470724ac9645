# ---------------------------------------------------------------------------
# The described backup jobs.
# CHAPTER backup-jobs {{ digest }}

# want_job ID WORD...: ensures that the backup job exists with these options. Deleting backups needs a plan.
want_job() {
    job_id=$1
    shift
    if [ "$phase" = need ]; then remember_job_options "$@"; fi
    if is_unpruned_job "job/$job_id" "$@"; then set -- "$@" unset:prune-backups; fi
    # Some updates also require the schedule and the storage.
    thing_always='schedule storage' thing_guard=guard_pruning
    want_thing "job/$job_id" "pvesh create /cluster/backup --id $job_id" "pvesh set /cluster/backup/$job_id" "$@"
    thing_always='' thing_guard=''
    if ! is_option_described enabled "$@"; then expect_enabled "job/$job_id"; fi
    if is_applying && [ -n "$makes" ] && is_recorded_as_unpruned "job/$job_id"; then
        is_unpruned_job "job/$job_id" "$@" || record_unpruned_job end "job/$job_id" || :
    fi
}

# remember_job_options WORD...: adds the options of the job $job_id to $described_job_options.
remember_job_options() {
    for job_option in "$@"; do
        described_job_options="${described_job_options:-}${line_break}job/$job_id $job_option"
    done
}

# is_unpruned_job OBJECT WORD...: returns whether the job keeps all backups only because create_unpruned_job made it so.
is_unpruned_job() {
    is_recorded_as_unpruned "$1" || return 1
    if is_option_described prune-backups "$@"; then return 1; fi
    value_of "$1" prune-backups && [ "$value" = keep-all=1 ]
}

# is_recorded_as_unpruned OBJECT
is_recorded_as_unpruned() {
    query_file /etc/pve/pvegen-unpruned | grep -q -x -F -e "$1"
}

# note_unused_mailto ID: adds a note if the backup job ignores its mailto. The cause is a notification mode that the
# description does not specify (send_notification in PVE::VZDump).
note_unused_mailto() {
    if [ "$phase" != want ] || ! in_its_cluster '' || ! value_of "job/$1" notification-mode; then return 0; fi
    case $value in
        notification-system | none) note "also: "{{ m("backup.mailto_unused", id=v("$1"), mode=v("$value")) }} ;;
    esac
}
