# --- The end of a run: finished, refused, stopped part way or interrupted
#
# The exit status is 0 for success, 1 for a failure, 2 if work or access remains, and 78 for a refusal. The counters:
#   $bad             failures                      $changes_left      manual tasks
#   $changes         changes, made or pending      $others_changes    changes that another node's script makes
#   $awaited_tasks   tasks that await other nodes  $deferred_changes  changes that wait for the end of an upgrade
{!# Two variables can name a function: $undo reverts an unfinished operation, and $before_exit cleans up. $receipt_to is
    the receipt to write, and $receipt_file the value of --receipt. $switch is the directory of a network change. #!}

# finish: prints the verdict and exits, after all steps have run.
finish() {
    end_if_access_remains
    if [ "$bad" -gt 0 ] && [ "$call" != check ]; then end_with_failures ''; fi
    if [ "$deferred_changes" -gt 0 ] && [ $((changes + changes_left + others_changes)) = 0 ]; then
        conclude 0 {{ m("upgrade.end_deferred", count=v("$deferred_changes")) }}
    fi
    case $call in
        check) conclude_check ;;
        apply) conclude_apply ;;
        *) conclude_verify ;;
    esac
}

# conclude_check: exits with the first summary that applies, as do the next two functions.
conclude_check() {
    advised_options=$repeated_options
    if [ -z "$plan_to" ] && ! is_following_plan; then advised_options=" --ask$advised_options"; fi
    if [ "$changes" != 0 ]; then end 2 {{ m("end.check_changes", count=v("$changes"), again=v("$again"), part=v("$advised_options")) }}; fi
    if [ "$changes_left" != 0 ]; then conclude 2 {{ m("end.check_left", count=v("$changes_left")) }}; fi
    if [ "$others_changes" != 0 ]; then conclude 0 {{ m("end.check_others", count=v("$others_changes"), again=v("$again")) }}; fi
    conclude 0 {{ m("end.check_same") }} {{ m("end.part_check_same") }}
}

# conclude_apply: the status says only whether the run has done its work, which for "secret" is that secret.
conclude_apply() {
    work_status=0
    if [ "$changes_left" != "$awaited_tasks" ] && [ -z "${secret:-}" ]; then work_status=2; fi
    if [ -n "${is_part_of_ask:-}" ]; then end "$work_status" {{ m("ask.applied", count=v("$changes")) }}; fi
    conclude "$work_status" "$(describe_applied)"
}

# describe_applied: prints what an apply has done, and what is left. $then_join is a further sentence if other nodes
# have yet to join.
describe_applied() {
    if [ -n "${first_warned_fault:-}" ]; then printf '%s ' {{ m("end.apply_fault", fault=v("$first_warned_fault")) }}; fi
    if [ "$changes_left" != 0 ]; then
        printf '%s\n' {{ m("end.apply_left", count=v("$changes"), left=v("$changes_left"), again=v("$again"), then=v("${then_join:-}")) }}
    elif [ -n "${first_warned_fault:-}" ]; then
        printf '%s\n' {{ m("end.apply_repair", count=v("$changes"), again=v("$again"), then=v("${then_join:-}")) }}
    else
        printf '%s\n' {{ m("end.apply", count=v("$changes"), again=v("$again"), then=v("${then_join:-}")) }}
    fi
}

# conclude_verify: the status 0 means that nothing is left to do, and that no fault was found.
conclude_verify() {
    if [ "$changes_left" != 0 ]; then conclude 1 {{ m("end.verify_left", count=v("$changes_left")) }}; fi
    conclude 0 {{ m("end.verify") }} {{ m("end.part_verify") }}
}

# conclude STATUS TEXT [PART-TEXT]: ends a run without failures, and says what its result does not cover. After --only
# or --from, PART-TEXT replaces a TEXT about the whole node.
conclude() {
    conclusion=$2
    if [ -n "$only" ] && [ -z "${secret:-}" ]; then conclusion={{ m("end.only", name=v("$only")) }}" ${3:-$2}"; fi
    if [ -n "$from" ]; then conclusion={{ m("end.from", name=v("$from")) }}" ${3:-$2}"; fi
    if is_superseded_verify; then conclusion="$conclusion "{{ m("older.end", state=v("$state_dir")) }}; fi
    end "$1" "$conclusion"
}

# end_with_failures START: ends a run in which checks have failed. Its last line begins with START.
end_with_failures() {
    if is_superseded_verify; then
        end 1 "$1"{{ m("older.failed", count=v("$bad")) }}' '{{ m("older.end", state=v("$state_dir")) }}
    elif [ "$changes_left" -gt 0 ]; then
        end 1 "$1"{{ m("text.bad_and_tasks", count=v("$bad"), tasks=v("$changes_left"), again=v("$again")) }}
    else
        end 1 "$1"{{ m("text.bad", count=v("$bad"), again=v("$again")) }}
    fi
}

# end STATUS REMARK [MARK]: prints the last line, writes the receipt and exits.
end() {
    case $1 in 0 | 2) forget_failed_queries ;; esac
    stop_watching_queries
    out "${3:-#} $2"
    show
    trap '' HUP INT TERM
    if [ -n "${before_exit:-}" ]; then "$before_exit"; fi
    if [ "$1" = 78 ]; then receipt_to=$receipt_file; fi # the node is unchanged, so its receipt is kept
    if [ -z "$receipt_to" ]; then exit "$1"; fi
    # In a subshell, an error cannot end the run and a hanging command does not hold the lock.
    if ! receipt_sum=$(exec 8>&- 9>&- && write_receipt "$1" 2>/dev/null); then
        remark {{ m("receipt.failed", path=v("$receipt_to")) }}
    elif [ -n "${is_part_of_ask:-}" ] && [ "$call" != verify ]; then
        exit "$1" # only the last receipt is carried back
    elif [ -z "$quiet" ] || [ -n "$receipt_file" ]; then
        remark {{ m("receipt.left", path=v("$receipt_to"), digest=v("$receipt_sum")) }}
    fi
    exit "$1"
}

# end_call STATUS WHY: prints an error and exits, in a command that does not run the steps.
end_call() {
    say "$2" >&2
    exit "$1"
}

# refuse WHY: ends a run that has changed nothing.
refuse() {
    if [ "$call" = verify ]; then end 1 "$1" 'Bail out!'; fi
    end 78 "$1" 'Bail out!'
}

# stop WHY [WHAT-TO-DO [FOUND]]: ends an apply part way. Any other run is refused.
stop() {
    accept_failed_queries
    if [ "$phase" != want ] || [ "$call" = check ]; then
        if [ -n "$subtest" ]; then need_failed "$1" "${2:-}" '' "${3:-}"; fi
        stop_watching_queries
        subtest_end
        refuse "$1${2:+; $2}"
    fi
    stage='' # nothing is reported while files are being staged
    failed "$1" found "${3:-}" help "${2:-}"
    stop_watching_queries
    subtest_end
    abort_run 1 {{ m("end.stopped", step=v("$step"), why=v("$1")) }}
}

# end_verify_without_pmxcfs: ends verify with one failure if /etc/pve is not mounted. Every object would seem to be
# missing, and drift detection keeps its earlier findings only if verify has not finished.
end_verify_without_pmxcfs() {
    if ! is_verifying || pmxcfs_is_up; then return 0; fi
    # After a boot, or during an update, systemd may be starting it.
    forget_answers
    wait_for pve-cluster "$limit_unit" is_unit_idle pve-cluster
    if pmxcfs_is_up; then return 0; fi
    failed {{ fault("cluster.down") }} help {{ m("cluster.down_do", again=v("$again")) }}
    subtest_end
    end 1 {{ m("cluster.down_end") }} 'Bail out!'
}

# interrupted STATUS: ends a run that has received a signal.
interrupted() {
    trap '' HUP INT TERM
    restore_output
    tidy
    # The rollback may take a while, so report it right after Ctrl+C.
    if [ "$undo" = end_network_change ] && [ -e "$switch/is-trying" ]; then announce {{ m("text.coming_back") }}; fi
    abort_run "$1" {{ m("end.interrupted", step=v("$step")) }}
}

# abort_run STATUS WHY: undoes the operation that must not stay half done, if any, and exits. Completed changes remain.
abort_run() {
    stop_watching_queries # no failed query may hold up the undo
    if [ -n "$undo" ]; then "$undo"; fi
    end_guard
    out "Bail out! $2"
    if [ -n "$log" ] && [ "$changes" -gt 0 ] && [ "$call" = apply ]; then
        # rollback goes back to before the first apply, so it would undo all earlier runs too.
        if [ -n "${is_first_apply:-}" ]; then
            remark {{ m("end.remains", count=v("$changes"), log=v("$log"), again=v("$again")) }}
        else
            remark {{ m("end.remains_later", count=v("$changes"), log=v("$log")) }}
        fi
    fi
    if [ -n "${is_part_of_ask:-}" ]; then end "$1" {{ m("ask.incomplete") }}; fi
    end "$1" {{ m("text.again", again=v("$again"), call=v("$call_typed$repeated_options")) }}
}
