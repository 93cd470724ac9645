# ---------------------------------------------------------------------------
# The guests that a backup job names or excludes. Purging a guest takes it out of both lists, and deletes a job that has
# no guest left (remove_vmid_from_backup_jobs in PVE::VZDump::Plugin).
# A reference is a guest's place in such a list. select_references fails if they cannot be judged now. judge_references
# sets $kept_guests to the guests that may be listed, and fails if there is none.
# CHAPTER backup-guests {{ digest }}
{!# Each WORD is an option, such as vmid=100,101. find_described_option sets $described_option to its value, and
    with_replaced_option runs the command with another word for it, or with none for ''. "cluster_values cron" prints
    lines such as "cron/1 starttime 21:00". #!}

# with_backup_guests COMMAND...: ensures a backup job without its deleted guests. COMMAND is like "want_job ID WORD...".
with_backup_guests() {
    if find_described_option vmid "$@"; then
        guest_list=vmid job_line={{ m("backup.line", key="guests", id=v("$2")) }}
        select_references backup "job/$2" "$described_option"
    else
        find_described_option exclude "$@"
        guest_list=exclude job_line={{ m("backup.line", key="exclude", id=v("$2")) }}
        select_references exclusion "job/$2:exclude" "$described_option"
    fi || {
        "$@"
        return 0
    }
    if judge_references "$(print_job_guests "$@")" "$job_line" || [ "$guest_list" = exclude ]; then
        with_replaced_option "$guest_list" "$guest_list=$kept_guests" "$@"
    elif thing=job/$2 && value_of "$thing" type; then
        # Without guests, a new job would save all of them. An existing job keeps its own.
        with_replaced_option vmid '' "$@"
    fi
    if keeps_guest_record; then record_references "$(print_job_guests "$@")"; fi
}

# print_job_guests FUNCTION ID WORD...: prints the present value of the job's option $guest_list. A job without a name
# is recognized by its time and storage. It must run in a subshell.
print_job_guests() {
    case $1 in 'want_job'*)
        cluster_values "job/$2" "$guest_list"
        return 0
        ;;
    esac
    cluster_values cron | words=" $* " awk -v key="$guest_list" '
        $2 ~ /^(starttime|storage)$/ && index(ENVIRON["words"], " " $2 "=" $3 " ") { matches[$1]++ }
        $2 == key { guests[$1] = $3 }
        END { for (job in guests) if (matches[job] == 2) printf "%s,", guests[job] }'
}
