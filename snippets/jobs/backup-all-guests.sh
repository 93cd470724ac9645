# ---------------------------------------------------------------------------
# Backup jobs for all guests. Widening an existing job counts as a removal, which only "apply --plan" makes: the job's
# retention then prunes the backups that the further guests have on its storage.
# $makes is set in the script that changes the jobs. With $removed_part, a plan lists the change as a removal.
# CHAPTER backup-all-guests {{ digest }}
{!# want_job creates or updates a job with the options WORD..., each KEY=VALUE or unset:KEY. #!}

# want_job_for_all_guests ID WORD...: like want_job, and ensures that the job has no list of guests and no pool.
want_job_for_all_guests() {
    if [ "$phase" = need ] || ! in_its_cluster '' || ! has_guest_selection "job/$1"; then
        want_job "$@"
    elif is_judged_here && ! request_widening "$1"; then
        want_job_without_exclusions "$@"
    else
        if [ -n "$makes" ]; then note_warning {{ m("backup.widening", id=v("$1")) }}; fi
        removed_part=job/$1/guest-selection removal_effect={{ m("effect.guest_selection") }}
        irreversible want_job "$@" all=1 unset:vmid unset:pool
        removed_part=''
    fi
}

# has_guest_selection OBJECT: returns whether the job exists, and is not for all guests.
has_guest_selection() {
    if value_of "$1" all; then
        case $value in 1 | on | yes | true) return 1 ;; esac
    fi
    value_of "$1" type
}

# request_widening ID: returns whether this run has the consent to widen the job, and reports it if not.
request_widening() {
    selection_diff=$(cluster_values "job/$1" | awk '$2 == "vmid" || $2 == "pool" { print "-" $2 "=" $3 }')
    request_consent "job/$1/guest-selection" {{ m("backup.selection_todo") }} {{ fault("backup.selection", id=v("$1")) }} \
        diff "$selection_diff" help {{ m("backup.selection_do", maker=v("$maker")) }}
}

# want_job_without_exclusions ID WORD...: calls want_job without "exclude", which only a job for all guests can have
# (verify_vzdump_parameters in PVE::VZDump).
want_job_without_exclusions() {
    for job_word in "$@"; do
        shift
        case $job_word in exclude=*) ;; *) set -- "$@" "$job_word" ;; esac
    done
    want_job "$@"
}
