# ---------------------------------------------------------------------------
# Pruning. A change of a job or storage is a removal if it lets Proxmox VE delete backups that today's settings keep.
# $todays_backup_settings has the options from before the run, and $earlier_backup_changes those that it has changed
# since, or plans to.
# CHAPTER pruning {{ digest }}
{!# Each WORD is a described option; see want_thing. $thing_differs has the change as lines "--KEY VALUE". With
    $removed_part, a plan lists the change as a removal. #!}

# shellcheck disable=SC2016 # awk text
awk_pruning={{ awk("jobs/pruning") }}

# The options that decide which backups are pruned: by their number, and by their guests and place.
retention_options='prune-backups maxfiles remove'
coverage_options='enabled storage vmid pool all exclude node namespace subdir content-dirs'

# guard_pruning WORD...: does the work of reconcile_thing for a job or storage that differs.
guard_pruning() {
    thing_guard=''
    if ! is_pruning_withheld; then
        with_pruning_consent reconcile_thing "$@"
    elif ! is_new_thing; then
        reconcile_without_pruning "$@"
    elif [ "${thing%%/*}" = job ]; then
        create_unpruned_job "$@"
    else
        # The backups of a new storage can be counted once it exists.
        overriding_options "$retention_options" reconcile_thing "$@"
        if is_applying && value_of "$thing" type; then thing_guard=guard_pruning && reconcile_thing "$@"; fi
    fi
    thing_guard=guard_pruning
}

# is_pruning_withheld: returns whether the change of $thing prunes more backups, and this run has no consent to that.
# It sets $pruning_effect to the loss in words, or to ''.
is_pruning_withheld() {
    pruning_effect=''
    is_judged_here || return 1
    read_backup_change
    # A plan is not bound to the count, because the jobs go on running.
    if is_planned_removal "${removed_part:-$thing/backups}"; then
        pruning_effect={{ m("pruning.approved") }}
        return 1
    fi
    count_pruned_backups
    [ -n "$pruning_effect" ] && ! has_consent "${removed_part:-$thing/backups}"
}

# with_pruning_consent COMMAND...: runs the command that changes $thing, as a removal if there is a $pruning_effect.
with_pruning_consent() {
    earlier_backup_changes=${earlier_backup_changes:-}$line_break${backup_change:-}
    if [ -z "$pruning_effect" ]; then
        "$@"
    else
        part_before_pruning=${removed_part:-}
        removed_part=${removed_part:-$thing/backups} removal_effect=$pruning_effect
        irreversible "$@"
        removed_part=$part_before_pruning
    fi
}

# reconcile_without_pruning WORD...: makes the other changes of $thing. If the old retention loses no backup, a job gets
# its new guests and storage too.
reconcile_without_pruning() {
    withheld_effect=$pruning_effect withheld_diff=$thing_lacks withheld_options=$retention_options
    overriding_options "$withheld_options" thing_is "$@"
    if is_pruning_withheld; then
        withheld_options="$retention_options $coverage_options" backup_change='' pruning_effect=''
        # Some updates of a job require its storage.
        if value_of "$thing" storage; then withheld_options="$withheld_options storage=$value"; fi
    fi
    with_pruning_consent overriding_options "$withheld_options" reconcile_thing "$@"
    report_withheld_pruning "$withheld_effect" "$withheld_diff"
}

# overriding_options OPTIONS COMMAND...: runs the command without its words for each KEY in OPTIONS, and with each
# KEY=VALUE there.
overriding_options() {
    overrides=$1
    shift
    for kept_word in "$@"; do
        shift
        kept_key=${kept_word#unset:}
        if ! is_word "${kept_key%%[.+?:=]*}" "$overrides"; then set -- "$@" "$kept_word"; fi
    done
    for override in $overrides; do
        case $override in *=*) set -- "$@" "$override" ;; esac
    done
    "$@"
}

# create_unpruned_job WORD...: creates the job $thing so that it keeps all backups. With "remove" off instead, it would
# fail at its limit (exec_backup_task in PVE::VZDump).
create_unpruned_job() {
    if is_applying && ! is_option_described prune-backups "$@" && ! record_unpruned_job add "$thing"; then
        failed {{ fault("pruning.unrecorded", thing=v("$thing")) }}
        return 0
    fi
    overriding_options 'prune-backups prune-backups=keep-all=1' reconcile_thing "$@"
    report_withheld_pruning "$pruning_effect" ''
}

# report_withheld_pruning EFFECT DIFF: reports the change that waits for a plan.
report_withheld_pruning() {
    report_waiting_removal "$thing/backups" "$1" {{ fault("pruning.withheld", thing=v("$thing")) }} \
        found "$1" diff "$2" help {{ m("pruning.withheld_do", maker=v("$maker")) }}
}

# read_backup_change: sets $backup_change to a line "OBJECT KEY [VALUE]" for each option of the change that affects
# pruning. At the first such change, it reads today's settings.
read_backup_change() {
    backup_change=$(printf '%s\n' "$thing_differs" | awk -v object="$thing" \
        -v keys=" $retention_options $coverage_options " '
        { sub(/^hidden /, ""); sub(/^--delete /, "--") }
        /^--/ && $2 != "(hidden)" && index(keys, " " substr($1, 3) " ") { print object, substr($0, 3) }')
    if [ -z "$backup_change" ] || [ -n "${todays_backup_settings:-}" ]; then return 0; fi
    todays_backup_settings=$(list_backup_settings) || todays_backup_settings=''
}

# list_backup_settings: prints the guests, pools and options for jobs/pruning.awk. vzdump.conf is this node's.
list_backup_settings() {
    printf '%s\n' /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf
    read_user_entries | sed -n '/^pool:/p'
    sed -n 's/^\([a-z-]*\):[[:space:]]*\([^#]*[^#[:space:]]\).*/defaults \1 \2/p' "$(existing /etc/vzdump.conf)" &&
        cluster_values storage && cluster_values job && list_cron_jobs | print_object_values cron
}

# count_pruned_backups: sets $pruning_effect if $backup_change lets the jobs delete further backups, or may do so.
count_pruned_backups() {
    if [ -z "$backup_change" ]; then return 0; fi
    look_member
    if [ -z "$todays_backup_settings" ] || ! pruning_questions=$(
        printf '%s\n' "$(read_storages | sed 's/^/storage /')" "$todays_backup_settings" \
            earlier "${earlier_backup_changes:-}" change "$backup_change" |
            awk -v Node="$node" -v Members="${member_nodes:-$node}" -v Version="${pve_version:-0}" "$awk_pruning"
    ); then
        pruning_effect={{ m("pruning.unreadable") }}
        return 0
    fi
    if [ -z "$pruning_questions" ]; then return 0; fi
    pruning_answers=$(printf '%s\n' "$pruning_questions" | list_newly_pruned_backups | sort -u)
    pruning_error=$(printf '%s\n' "$pruning_answers" | sed -n 's/^unknown //p' | head -n 1)
    if [ -n "$pruning_error" ]; then
        pruning_effect={{ m("pruning.unknown", error=v("$pruning_error")) }}
    elif [ -n "$pruning_answers" ]; then
        pruned_count=$(printf '%s\n' "$pruning_answers" | grep -c .)
        pruning_effect={{ m("pruning.count", count=v("$pruned_count")) }}
    fi
}

# list_newly_pruned_backups <QUESTIONS: prints "backup NODE VOLUME" for each backup that only the new retention deletes,
# and "unknown ERROR" if a lower one cannot be tried.
list_newly_pruned_backups() {
    while read -r asked_node asked_storage comparison new_retention old_retentions asked_guests; do
        if new_losses=$(subtract_todays_losses); then
            printf '%s\n' "$new_losses" | sed -n "s/^./backup $asked_node &/p"
        elif [ "$comparison" = lower ]; then
            printf 'unknown %s\n' "$asked_storage on $asked_node: $new_losses"
        fi
    done
}

# subtract_todays_losses: prints the backups of the current question that no retention of today deletes, or the error.
subtract_todays_losses() {
    losses=$(list_pruned_backups "$new_retention") || { printf '%s\n' "$losses" && return 1; }
    IFS=';'
    for old_retention in ${old_retentions#-}; do
        if [ -z "$losses" ]; then break; fi
        old_losses=$(list_pruned_backups "$old_retention") || { printf '%s\n' "$old_losses" && return 1; }
        losses=$(printf '%s\n' "$old_losses" - "$losses" |
            awk '!is_new { old[$0] } is_new && !($0 in old); /^-$/ { is_new = 1 }')
    done
    printf '%s\n' "$losses"
}

# list_pruned_backups RETENTION: prints the backups of the current question that the retention deletes, or the error.
# "pvesm prune-backups --dry-run" makes the same call (dryrun in PVE::API2::Storage::PruneBackups).
list_pruned_backups() {
    if [ "$asked_node" = - ]; then printf '%s\n' {{ m("pruning.other_folder") }} && return 1; fi
    if ! dry_run=$(timeout -k 10 300 pvesh get "/nodes/$asked_node/storage/$asked_storage/prunebackups" \
        --prune-backups "$1" --output-format json </dev/null 2>&1) ||
        ! dry_run_values=$(printf '%s\n' "$dry_run" | grep -e '^\[[]{]' | flatten_json); then
        printf '%s\n' "${dry_run:-pvesh: timeout}" | head -n 3 | paste -s -d ' ' -
        return 1
    fi
    printf '%s\n' "$dry_run_values" | awk -v guests=" $asked_guests " '
        { split($1, path, "/"); entries[path[2]]; field[path[2], path[3]] = $2 }
        END {
            for (i in entries)
                if (field[i, "mark"] == "remove" && index(guests, " " field[i, "type"] "/" field[i, "vmid"] " "))
                    print field[i, "volid"]
        }'
}
