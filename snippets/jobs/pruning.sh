# ---------------------------------------------------------------------------
# Pruning. A change of a job or storage is a removal if it lets Proxmox VE delete backups that today's settings keep.
# $todays_backup_settings has the options from before the run, and $earlier_backup_changes those that it has changed
# since, or plans to.
# CHAPTER pruning {{ digest }}
{!# Each WORD is a described option; see want_thing. $thing_differs has the change as lines "--KEY VALUE". With
    $removed_part, a plan lists the change as a removal. #!}

# shellcheck disable=SC2016 # awk text
awk_pruning={{ awk("jobs/pruning", "jobs/schedules") }}

# The options that decide which backups are pruned: by their number, by the runs that add to it, and by their guests
# and place.
retention_options='prune-backups maxfiles remove'
frequency_options='schedule dow starttime protected'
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
# its new schedule too. If the old schedule then loses none, it gets its new guests and storage.
reconcile_without_pruning() {
    withheld_effect=$pruning_effect withheld_diff=$thing_lacks withheld_options=$retention_options
    withholding_options "$withheld_options" thing_is "$@"
    if is_pruning_withheld; then
        withheld_options="$withheld_options $frequency_options"
        withholding_options "$withheld_options" thing_is "$@"
        if is_pruning_withheld; then
            withheld_options="$withheld_options $coverage_options" backup_change='' pruning_effect=''
        fi
    fi
    with_pruning_consent withholding_options "$withheld_options" reconcile_thing "$@"
    report_withheld_pruning "$withheld_effect" "$withheld_diff"
}

# withholding_options OPTIONS COMMAND...: runs the command without its words for these options. Some updates of a job
# require its storage and schedule, so it gets the present ones instead.
withholding_options() {
    unchanged_options=$1
    shift
    if is_word storage "$unchanged_options" && value_of "$thing" storage; then
        unchanged_options="$unchanged_options storage=$value"
    fi
    if is_word schedule "$unchanged_options" && value_of "$thing" schedule-as-written; then
        overriding_options "$unchanged_options" with_schedule "$value" "$@"
    else
        overriding_options "$unchanged_options" "$@"
    fi
}

# with_schedule SCHEDULE COMMAND...: runs the command with that further option.
with_schedule() {
    added_word=schedule=$1
    shift
    "$@" "$added_word"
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
# fail at its limit (exec_backup_task in PVE::VZDump). If its runs would use up another job's retention, it must wait.
create_unpruned_job() {
    withheld_effect=$pruning_effect withheld_options='prune-backups prune-backups=keep-all=1'
    overriding_options "$withheld_options" thing_is "$@"
    if ! is_pruning_withheld; then
        if is_applying && ! is_option_described prune-backups "$@" && ! record_unpruned_job add "$thing"; then
            failed {{ fault("pruning.unrecorded", thing=v("$thing")) }}
            return 0
        fi
        with_pruning_consent overriding_options "$withheld_options" reconcile_thing "$@"
    fi
    report_withheld_pruning "$withheld_effect" ''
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
        -v keys=" $retention_options $frequency_options $coverage_options " '
        { sub(/^hidden /, ""); sub(/^--delete /, "--") }
        /^--/ && $2 != "(hidden)" && index(keys, " " substr($1, 3) " ") { print object, substr($0, 3) }')
    if [ -z "$backup_change" ] || [ -n "${todays_backup_settings:-}" ]; then return 0; fi
    todays_backup_settings=$(list_backup_settings) || todays_backup_settings=''
}

# list_backup_settings: prints the guests, pools and options for jobs/pruning.awk.
list_backup_settings() {
    printf '%s\n' /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf
    read_user_entries | sed -n '/^pool:/p'
    look_member
    for backup_node in ${member_nodes:-$node}; do
        vzdump_conf=$(print_vzdump_conf "$backup_node") || return 1
        printf '%s\n' "$vzdump_conf" |
            sed -n 's/^\([a-z-]*\):[[:space:]]*\([^#]*[^#[:space:]]\).*/defaults\/'"$backup_node"' \1 \2/p'
    done
    cluster_values storage && cluster_values job && list_cron_jobs | print_object_values cron
}

# print_vzdump_conf NODE: prints that member's file, or this node's if the member does not answer. The API would show
# the retention of a storage in place of the file's (defaults in PVE::API2::VZDump).
print_vzdump_conf() {
    if [ "$1" != "$node" ] && is_up "$1" && try_query ssh_to "$1=$(get_member_address "$1")" \
        'test ! -e /etc/vzdump.conf || cat /etc/vzdump.conf'; then
        return 0
    fi
    cat "$(existing /etc/vzdump.conf)"
}

# list_later_job_changes: prints "OBJECT KEY [VALUE]" for the schedules and guests of the jobs that this step has yet to
# handle. A job that the plan removes counts as disabled.
list_later_job_changes() {
    printf '%s\n' "${described_job_options:-}" | awk -v handled=" $described " \
        -v keys=" $frequency_options $coverage_options " '
        !index(handled, " " $1 " ") && sub(/:?=| unset:/, " ") && index(keys, " " $2 " ")'
    if is_following_plan; then
        printf '%s\n' "${approved_plan:-}" | sed -n 's|^change exclusive removal \(job/.*\)|\1 enabled 0|p'
    elif is_making_plan; then
        judge_dropped_objects | sed -n 's|^deleted \(job/.*\)|\1 enabled 0|p'
    fi
}

# count_pruned_backups: sets $pruning_effect if $backup_change lets the jobs delete further backups, or may do so.
count_pruned_backups() {
    if [ -z "$backup_change" ]; then return 0; fi
    look_member
    if [ -z "$todays_backup_settings" ] || ! pruning_questions=$(
        printf '%s\n' "$(read_storages | sed 's/^/storage /')" "$todays_backup_settings" \
            earlier "${earlier_backup_changes:-}" change "$backup_change" later "$(list_later_job_changes)" |
            awk -v Object="$thing" -v Node="$node" -v Members="${member_nodes:-$node}" -v Version="${pve_version:-0}" \
                "$awk_pruning"
    ); then
        pruning_effect={{ m("pruning.unreadable") }}
        return 0
    fi
    if [ -z "$pruning_questions" ]; then return 0; fi
    pruning_answers=$(printf '%s\n' "$pruning_questions" | list_newly_pruned_backups | sort -u)
    for answer_kind in unknown new remove keep; do
        if pruning_losses=$(printf '%s\n' "$pruning_answers" | grep -e "^$answer_kind "); then
            explain_pruning "$answer_kind" "$pruning_losses"
            return 0
        fi
    done
}

# explain_pruning KIND LINES: sets $pruning_effect for the lines of one kind from list_newly_pruned_backups.
explain_pruning() {
    pruning_effect=$(printf '%s\n' "$2" | print_pruning_scopes)
    pruning_details=$(printf '%s\n' "$2" | cut -d ' ' -f 5- | sort -u)
    pruned_count=$(printf '%s\n' "$pruning_details" | grep -c '')
    case $1 in
        remove) pruning_effect="$pruning_effect; "{{ m("pruning.count", count=v("$pruned_count")) }} ;;
        keep) pruning_effect="$pruning_effect; "{{ m("pruning.at_risk", count=v("$pruned_count")) }} ;;
        unknown)
            pruning_error=${pruning_details%%"$line_break"*}
            pruning_effect="$pruning_effect; "{{ m("pruning.unknown", error=v("$pruning_error")) }}
            ;;
        *)
            # Only the first job on a new storage explains why it has no count.
            case " ${first_pruning_jobs:-} " in
                *" $pruning_details=$thing "*) ;;
                *" $pruning_details="*) return 0 ;;
                *) first_pruning_jobs="${first_pruning_jobs:-} $pruning_details=$thing" ;;
            esac
            pruning_effect="$pruning_effect; "{{ m("pruning.new_storage") }}
            ;;
    esac
}

# print_pruning_scopes <LINES: names the guests of each storage and retention, on one line.
print_pruning_scopes() {
    cut -d ' ' -f 2-4 | sort -u -k 1,2 -k 3,3n | awk '
        function finish() { if (count) print scope, count, ids (count > 10 ? " (+" count - 10 ")" : "") }
        $1 " " $2 != scope { finish(); scope = $1 " " $2; count = 0 }
        ++count <= 10 { ids = (count > 1 ? ids ", " : "") $3 }
        END { finish() }' |
        while read -r pruned_storage pruning_retention pruned_guest_count pruned_guests; do
            if [ "$pruned_guest_count" = 1 ]; then
                pruned_guests={{ m("pruning.guest", id=v("$pruned_guests")) }}
            else
                pruned_guests={{ m("pruning.guests", ids=v("$pruned_guests")) }}
            fi
            printf '%s%s' "${scope_separator:-}" \
                {{ m("pruning.scope", guests=v("$pruned_guests"), storage=v("$pruned_storage"), retention=v("$pruning_retention")) }}
            scope_separator='; '
        done
}

# list_newly_pruned_backups <QUESTIONS: prints lines "KIND STORAGE RETENTION GUEST DETAIL". These are the kinds:
#   remove   only the new retention deletes this backup now; DETAIL is "NODE VOLUME"
#   keep     any other backup, if the retention is lower: a job prunes after it has added its own backup
#   unknown  a lower retention cannot be tried; DETAIL is the error
#   new      the same, because the storage in DETAIL does not exist yet
list_newly_pruned_backups() {
    while read -r asked_node asked_storage comparison new_retention old_retentions asked_guests; do
        if new_marks=$(subtract_todays_losses); then
            printf '%s\n' "$new_marks" | awk -v node="$asked_node" -v comparison="$comparison" \
                -v scope="$asked_storage $new_retention" '
                $1 == "remove" || $1 == "keep" && comparison == "lower" { print $1, scope, $3, node, $2 }'
        elif [ "$comparison" = lower ]; then
            failure_kind=unknown failure_detail="$asked_storage on $asked_node: $new_marks"
            if is_unconfigured_storage "$asked_storage"; then failure_kind=new failure_detail=$asked_storage; fi
            for asked_guest in $asked_guests; do
                printf '%s\n' "$failure_kind $asked_storage $new_retention ${asked_guest#*/} $failure_detail"
            done
        fi
    done
}

# is_unconfigured_storage ID: returns whether the storage does not exist yet.
is_unconfigured_storage() {
    ! read_storages | cut -d ' ' -f 1 | grep -q -x -F -e "$1"
}

# subtract_todays_losses: prints the marks of the new retention, without the backups that a retention of today deletes.
# If it fails, it prints the error.
subtract_todays_losses() {
    marks=$(list_pruning_marks "$new_retention") || { printf '%s\n' "$marks" && return 1; }
    IFS=';'
    for old_retention in ${old_retentions#-}; do
        if [ -z "$marks" ]; then break; fi
        old_marks=$(list_pruning_marks "$old_retention") || { printf '%s\n' "$old_marks" && return 1; }
        marks=$(printf '%s\n' "$old_marks" - "$marks" |
            awk '!is_new && $1 == "remove" { old[$2] } is_new && !($2 in old); /^-$/ { is_new = 1 }')
    done
    printf '%s\n' "$marks"
}

# list_pruning_marks RETENTION: prints "keep|remove VOLUME GUEST" for the backups of the current question, or the
# error. It omits protected and renamed backups, which are never pruned. "pvesm prune-backups --dry-run" makes the same
# call (dryrun in PVE::API2::Storage::PruneBackups).
list_pruning_marks() {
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
                if (field[i, "mark"] ~ /^(keep|remove)$/ &&
                    index(guests, " " field[i, "type"] "/" field[i, "vmid"] " "))
                    print field[i, "mark"], field[i, "volid"], field[i, "vmid"]
        }'
}
