# ---------------------------------------------------------------------------
# Exclusive tables. An object that the description does not list is drift, and only "apply --plan" removes it.
#
# $maker is the node that removes them. find_removals sets $removals, and for_each_removal makes each object in it the
# current one: $removal_name, with its options, the effects and the commands of its removal. $removal_verdict is:
#   remove      it can be removed              unplanned   it could be, but the plan of this run lacks it
#   leaving     Proxmox VE is removing it      waits       other objects must be created or removed first
# Any other verdict names an obstacle that needs a manual step, such as in-use. $removal_cause has the details.
# CHAPTER exclusive {{ digest }}
{!# In $removals, the details of an object come first, such as "option comment=Old" and "run COMMAND". The line "object
    VERDICT NAME CAUSE" ends them. "irreversible" marks a change in a plan. #!}

# want_exclusive: ensures that the exclusive tables have no undescribed objects. Only the first node removes them: its
# history of applied scripts keeps an older script from removing what a newer one has added.
want_exclusive() {
    if [ "$phase" = need ]; then
        need_readable_objects
        return 0
    fi
    in_its_cluster {{ m("exclusive.same") }} || return 0
    if is_cluster_state_unknown; then
        point ok {{ m("exclusive.same") }} {{ m("exclusive.later") }}
        return 0
    fi
    find_removals || return 0
    if [ -n "$removals" ] && is_step_deferred; then
        for_each_removal defer_removal
        return 0
    fi
    if [ "$call" = apply ] && [ "$node" = "$maker" ]; then remove_planned_objects || return 0; fi
    if [ -z "$removals" ]; then same {{ m("exclusive.same") }}; fi
    for_each_removal report_removal
    if [ "$call" != verify ] && [ "$node" = "$maker" ] && ! uses_plan &&
        [ -n "$(list_removals remove)$(list_removals unplanned)" ]; then
        note "also: "{{ m("exclusive.needs_plan", again=v("$again")) }}
    fi
}

# defer_removal: skips the current object. During an upgrade it may belong to the description of the other release.
defer_removal() {
    defer_for_upgrade "$removal_name"
}

# need_readable_objects: requires that the cluster's objects can be read.
need_readable_objects() {
    if [ "$call" = verify ] || [ "$node" != "$maker" ] || ! pmxcfs_is_up || is_step_deferred; then return 0; fi
    find_removals || return 0
}

# remove_planned_objects: removes the objects that the plan names, in batches. It decides again after each batch, so
# that the guards see the present state. Fails if an object of a batch is still there afterwards.
remove_planned_objects() {
    while removals_before=$(list_removals remove) && [ -n "$removals_before" ]; do
        removal_batch='' is_batch_over=''
        for_each_removal remove_in_batch
        find_removals || return 1
        # A permission may have gone with its user or group.
        for_each_line report_removed "$(printf '%s\n' "$removals_before" | select_objects gone)"
        not_removed=$(printf '%s' "$removal_batch" | select_objects remaining | tail -n 1)
        if [ -n "$not_removed" ]; then
            failed {{ fault("exclusive.not_removed", thing=v("$not_removed")) }} \
                said "$run_output" help {{ m("exclusive.not_removed_do") }}
            return 1
        fi
    done
}

# remove_in_batch: removes the current object if it belongs to the batch. A batch is one object, or consecutive access
# objects of one kind: there may be thousands of those, and no guest can start to use them.
remove_in_batch() {
    if [ "$removal_verdict" != remove ] || [ -n "$is_batch_over" ]; then return 0; fi
    # A name starts with its kind. Another kind waits for the next batch.
    case $removal_batch in '' | "${removal_name%%/*}"/*) ;; *) is_batch_over=1 && return 0 ;; esac
    case ${removal_name%%/*} in acl | member | token | user | group | role) ;; *) is_batch_over=1 ;; esac
    removal_batch=$removal_batch$removal_name$line_break
    stop_without_quorum
    request_removal
}

# request_removal: handles the removal of the current object as a change.
request_removal() {
    irreversible differs "$removal_name" {{ m("exclusive.remove") }} "$removal_options$removal_effects" remove_object
}

# select_objects gone|remaining <NAMES: prints the names of the objects that are in this state.
select_objects() {
    { list_remaining_objects | sed 's/^/listed /' && cat; } |
        awk -v state="$1" 'NF == 2 { is_listed[$2]; next } ($0 in is_listed) == (state == "remaining")'
}

# report_removed NAME: reports a completed removal.
report_removed() {
    changed "$1" {{ m("exclusive.remove") }}
}

# describe_remove_object: describes the removal of the current object, for a plan.
describe_remove_object() {
    printf 'removal %s\n' "$removal_name"
    print_removal_effect "$removal_name" "${removal_guest_counts:-}"
    case $line_break$removal_effects in *"${line_break}grants "*) printf 'mark grants-access\n' ;; esac
    for_each_line print_removal_command "$removal_commands"
    case $removal_commands in *' <GROUPS>'*) printf 'info %s\n' {{ m("exclusive.plan_groups") }} ;; esac
    if [ -n "$removal_replica" ]; then printf 'info %s\n' "$removal_replica"; fi
    if [ -n "$removal_options" ]; then printf 'info %s\n' {{ m("exclusive.plan_options") }}; fi
    printf '%s' "$removal_options$removal_effects"
}

# print_removal_command COMMAND: prints a command for a plan.
print_removal_command() {
    with_words "$1" print_plan_command run
}

# with_words TEXT COMMAND...: runs the command with the words of TEXT as further arguments.
with_words() {
    words_left="$1 "
    shift
    while [ -n "$words_left" ]; do
        set -- "$@" "${words_left%% *}"
        words_left=${words_left#* }
    done
    "$@"
}

# report_removal: reports the current object, which is still there. apply has already made its removals.
report_removal() {
    explain_removal
    if [ "$removal_verdict" = remove ]; then
        case ${removal_name%%/*} in user | token | group | member | acl) note_revocation "$maker" ;; esac
    fi
    case $removal_verdict in
        remove | unplanned | waits | leaving) ;;
        *) note_blocked_removal "$removal_name" ;;
    esac
    if [ "$removal_verdict" = leaving ]; then
        point ok "$removal_name" {{ m("exclusive.leaving") }}
    elif [ "$call" = verify ]; then
        failed {{ fault("exclusive.undescribed", thing=v("$removal_name")) }} \
            found "$removal_effects" diff "$removal_options" help "$removal_help"
    elif [ "$node" != "$maker" ]; then
        point ok "$removal_name" {{ m("exclusive.of_other", maker=v("$maker")) }}
        others_changes=$((others_changes + 1))
    elif [ "$removal_verdict" = remove ]; then
        warn_of_lost_recipient "$removal_name" "$removal_targets"
        request_removal
    elif [ "$removal_verdict" = unplanned ] || [ "$removal_verdict" = waits ]; then
        report_waiting_removal "$removal_name" "$removal_todo" {{ fault("exclusive.undescribed", thing=v("$removal_name")) }} \
            diff "$removal_options$removal_effects" help "$removal_help"
    elif [ "$removal_verdict" = in-use ]; then
        report_task {{ fault("exclusive.in_use", thing=v("$removal_name"), users=v("$removal_cause"), not_in_id="users") }} \
            "TODO by hand: $removal_todo"
        detail help {{ m("exclusive.in_use_do", thing=v("$removal_name")) }}
    else
        report_task --fault "exclusive.undescribed|thing=$removal_name" "$removal_name" "TODO by hand: $removal_todo"
        detail diff "$removal_options$removal_effects" help "$removal_help"
    fi
}

# explain_removal: sets $removal_todo and $removal_help for the current object.
explain_removal() {
    case $removal_verdict in
        in-use) removal_todo={{ m("exclusive.used_by", users=v("$removal_cause")) }} ;;
        ha-replica) removal_todo={{ m("exclusive.ha_replica", job=v("${removal_name#*/}")) }} ;;
        irreplaceable) removal_todo={{ m("exclusive.irreplaceable", paths=v("$removal_cause")) }} ;;
        orphan) removal_todo={{ m("exclusive.orphan", owner=v("$removal_cause")) }} ;;
        unrecognized) removal_todo={{ m("exclusive.unrecognized") }} ;;
        unknown) removal_todo={{ m("exclusive.unknown") }} ;;
        waits) removal_todo={{ m("exclusive.waits", others=v("$removal_cause")) }} ;;
        *) removal_todo={{ m("exclusive.remove") }} ;;
    esac
    case $removal_verdict in
        remove | unplanned) removal_method={{ m("exclusive.by_plan", maker=v("$maker")) }} ;;
        *) removal_method=$removal_todo ;;
    esac
    removal_help={{ m("exclusive.undescribed_do", removal=v("$removal_method")) }}
}

# for_each_removal FUNCTION: calls the function for each object in $removals, which the $removal_... variables describe.
for_each_removal() {
    removal_options='' removal_effects='' removal_commands='' removal_replica='' removal_targets=''
    while read -r removal_field removal_text; do
        case $removal_field in
            option) removal_options=$removal_options-$removal_text$line_break ;;
            with) removal_effects="${removal_effects}with $removal_text$line_break" ;;
            replica)
                removal_replica={{ m("exclusive.replica_stays", guest=v("${removal_text% *}"), target=v("${removal_text#* }")) }}
                ;;
            backs-up) removal_guest_counts=$removal_text ;;
            recipient) removal_targets="$removal_targets $removal_text" ;;
            gains | unblocks) with_words "$removal_text" add_grant "$removal_field" ;;
            run) removal_commands=${removal_commands:+$removal_commands$line_break}$removal_text ;;
            object)
                with_words "$removal_text" set_current_removal
                "$1" </dev/null
                removal_options='' removal_effects='' removal_commands='' removal_replica='' removal_targets=''
                ;;
        esac
    done <<END
$removals
END
}

# add_grant gains|unblocks SUBJECT PATH [ROLE...]: adds the access that a removal grants to $removal_effects.
add_grant() {
    grant_subject=$2 grant_path=$3
    if [ "$1" = unblocks ]; then
        set -- {{ m("exclusive.unblocks", subject=v("$grant_subject"), path=v("$grant_path")) }}
    else
        shift 3
        set -- {{ m("exclusive.gains", subject=v("$grant_subject"), path=v("$grant_path"), roles=v("$*")) }}
    fi
    removal_effects="${removal_effects}grants $1$line_break"
}

# set_current_removal VERDICT NAME [CAUSE...]: sets the variables for an object's last line.
set_current_removal() {
    removal_verdict=$1 removal_name=$2
    shift 2
    removal_cause=$*
    case $removal_options in *%*) removal_options=$(decode_escapes "$removal_options")$line_break ;; esac
}
