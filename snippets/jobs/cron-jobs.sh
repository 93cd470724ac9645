# ---------------------------------------------------------------------------
# Backup jobs before Proxmox VE 7.1, which have no names.
# The Nth job is the object cron/N. thing_is compares the object $thing with the options, and leaves the differing ones
# in $thing_differs, which starts with "new" if there is no such object. make_thing then runs $thing_create.
# CHAPTER cron-jobs {{ digest }}
{!# $old_jobs names the function through which the object readers get these jobs. list_present_values prints
    "shown|hidden KEY VALUE", first for the type. #!}

old_jobs=list_cron_jobs

# want_nameless_job ID WORD...: ensures that a backup job with these options exists in vzdump.cron. Jobs there have no
# name, so any line with all these options counts as this job. Other lines are left to the administrator.
want_nameless_job() {
    if [ "$phase" = need ] || ! in_its_cluster "job/$1"; then return 0; fi
    job=job/$1 thing_create='pvesh create /cluster/backup' thing_change=''
    shift
    if claim_job_line "$@"; then
        same "$job"
        if ! is_option_described enabled "$@"; then expect_enabled "$thing"; fi
    elif spoils_job "$@"; then
        report_task --fault "job.spoilt|thing=$job" "$job" {{ m("job.spoilt") }}
    else
        # The last line examined was past the end of the file, so the job will be created.
        thing=$job
        if is_pruning_withheld; then
            # No script could change the retention later, so the whole job waits.
            report_withheld_pruning "$pruning_effect" ''
        else
            with_pruning_consent create_nameless_job "$@"
        fi
    fi
}

# create_nameless_job WORD...: handles the creation of $job.
create_nameless_job() {
    make_thing || return 0
    claim_job_line "$@"
    thing=$job report_outcome test -z "$thing_differs"
}

# claim_job_line WORD...: adds the number of an unclaimed job with these options to $job_lines; fails if there is none.
claim_job_line() {
    job_number=0
    while true; do
        job_number=$((job_number + 1))
        thing=cron/$job_number
        if is_word "$job_number" "${job_lines:-}"; then continue; fi
        if thing_is "$@"; then
            job_lines="${job_lines:-} $job_number"
            return 0
        fi
        case $thing_differs in new*) return 1 ;; esac
    done
}

# spoils_job WORD...: returns whether the job would hit a bug of Proxmox VE 6.3, which writes the retention in a form
# that it cannot read (command_line in PVE::VZDump::Common before 3.1-5). The job would fail, and every run would create
# it again.
spoils_job() {
    case " $*" in *' maxfiles='* | *' prune-backups'*) ;; *) return 1 ;; esac
    if package_older pve-manager 6.3 || ! package_older pve-manager 6.4; then return 1; fi
    package_older libpve-guest-common-perl 3.1-5 || package_older pve-guest-common 3.1-5
}

# tell_old_jobs: lists the jobs in vzdump.cron that are not described. One may be an earlier version of a described job,
# and would still run. Proxmox VE addresses a job by the file's digest and its number (parse_vzdump_cron_config).
tell_old_jobs() {
    if [ "$phase" = need ] || ! in_its_cluster ''; then return 0; fi
    job_number=1
    while value_of "cron/$job_number" type; do
        if ! is_word "$job_number" "${job_lines:-}"; then
            old_digest=$(sha1sum </etc/pve/vzdump.cron)
            old_job=$(list_present_values "cron/$job_number" |
                sed -e '1d' -e 's/^\(hidden [^ ]* \).*/\1(hidden)/' -e 's/^[^ ]* //' -e 's/ /=/' | tr '\n' ' ')
            note "also: "{{ m("job.old", job=v("${old_job% }"), command=v("pvesh delete /cluster/backup/${old_digest%% *}:$job_number")) }}
        fi
        job_number=$((job_number + 1))
    done
}
