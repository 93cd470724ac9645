# --- The end of a run: finished, refused, stopped part way or interrupted
#
# The exit status is 0 for success, 1 for a failure, 2 if work or access remains, and 78 for a refusal. The counters:
#   $bad             failures                      $changes_left      manual tasks
#   $changes         changes, made or pending      $others_changes    changes that another node's script makes
#   $awaited_tasks   tasks that await other nodes  $deferred_changes  changes that wait for the end of an upgrade

# finish: prints the verdict and exits, after all steps have run.
finish() {
    end_if_access_remains
    if [ "$bad" -gt 0 ] && [ "$call" != check ]; then end_with_failures ''; fi
    if [ "$deferred_changes" -gt 0 ] && [ $((changes + changes_left + others_changes)) = 0 ]; then
        conclude 0 "An upgrade is under way. Differences in cluster-wide objects that wait for it: $deferred_changes. Everything else is as described."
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
    if [ "$changes" != 0 ]; then end 2 "Pending changes: $changes. To apply them:  sh $again apply$advised_options"; fi
    if [ "$changes_left" != 0 ]; then conclude 2 "Manual tasks: $changes_left. There is nothing for apply to change."; fi
    if [ "$others_changes" != 0 ]; then conclude 0 "Nothing to do on this node. Pending changes for another node's script: $others_changes; see: sh $again check --text"; fi
    conclude 0 'Nothing to do: the node is as described.' 'Nothing to do there.'
}

# conclude_apply: the status says only whether the run has done its work, which for "secret" is that secret.
conclude_apply() {
    work_status=0
    if [ "$changes_left" != "$awaited_tasks" ] && [ -z "${secret:-}" ]; then work_status=2; fi
    if [ -n "${is_part_of_ask:-}" ]; then end "$work_status" "Changes made: $changes."; fi
    conclude "$work_status" "$(describe_applied)"
}

# describe_applied: prints what an apply has done, and what is left. $then_join is a further sentence if other nodes
# have yet to join.
describe_applied() {
    if [ -n "${first_warned_fault:-}" ]; then printf '%s ' "Apply has finished, but a fault remains: $first_warned_fault."; fi
    if [ "$changes_left" != 0 ]; then
        printf '%s\n' "Changes: $changes. Manual tasks: $changes_left; do them, then run: sh $again verify${then_join:-}"
    elif [ -n "${first_warned_fault:-}" ]; then
        printf '%s\n' "Changes: $changes. Follow the warnings above, then run: sh $again verify${then_join:-}"
    else
        printf '%s\n' "Done. Changes: $changes. Now verify the node: sh $again verify${then_join:-}"
    fi
}

# conclude_verify: the status 0 means that nothing is left to do, and that no fault was found.
conclude_verify() {
    if [ "$changes_left" != 0 ]; then conclude 1 "Manual tasks are left: $changes_left; see above."; fi
    conclude 0 'The node is as described, and no fault was found.' 'No check has failed there.'
}

# conclude STATUS TEXT [PART-TEXT]: ends a run without failures, and says what its result does not cover. After --only
# or --from, PART-TEXT replaces a TEXT about the whole node.
conclude() {
    conclusion=$2
    if [ -n "$only" ] && [ -z "${secret:-}" ]; then conclusion="Only the step $only has run."" ${3:-$2}"; fi
    if [ -n "$from" ]; then conclusion="Only the steps from $from on have run."" ${3:-$2}"; fi
    if is_superseded_verify; then conclusion="$conclusion ""This script is older than the last one applied. To verify with that one: sh $state_dir/newest.sh verify"; fi
    end "$1" "$conclusion"
}

# end_with_failures START: ends a run in which checks have failed. Its last line begins with START.
end_with_failures() {
    if is_superseded_verify; then
        end 1 "$1""Failed checks: $bad."' '"This script is older than the last one applied. To verify with that one: sh $state_dir/newest.sh verify"
    elif [ "$changes_left" -gt 0 ]; then
        end 1 "$1""Failed checks: $bad. Manual tasks: $changes_left. See above. To see what apply would change: sh $again check"
    else
        end 1 "$1""Failed checks: $bad; see above. To see what apply would change: sh $again check"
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
        remark "No receipt: $receipt_to could not be written. The result shown above is still valid."
    elif [ -n "${is_part_of_ask:-}" ] && [ "$call" != verify ]; then
        exit "$1" # only the last receipt is carried back
    elif [ -z "$quiet" ] || [ -n "$receipt_file" ]; then
        remark "Receipt: $receipt_to, digest $receipt_sum"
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
    abort_run 1 "STOPPED in step $step: $1"
}

# end_verify_without_pmxcfs: ends verify with one failure if /etc/pve is not mounted. Every object would seem to be
# missing, and drift detection keeps its earlier findings only if verify has not finished.
end_verify_without_pmxcfs() {
    if ! is_verifying || pmxcfs_is_up; then return 0; fi
    # After a boot, or during an update, systemd may be starting it.
    forget_answers
    wait_for pve-cluster "$limit_unit" is_unit_idle pve-cluster
    if pmxcfs_is_up; then return 0; fi
    failed --fault 'cluster.down' 'pve-cluster is not running, so /etc/pve is not mounted' help "If this node has never been set up, run apply. Otherwise, a common cause is a full system disk. To find the cause: journalctl -b -u pve-cluster. To start the service afterwards: sh $again apply --only services"
    subtest_end
    end 1 'STOPPED: the remaining checks were skipped.' 'Bail out!'
}

# interrupted STATUS: ends a run that has received a signal.
interrupted() {
    trap '' HUP INT TERM
    restore_output
    tidy
    # The rollback may take a while, so report it right after Ctrl+C.
    if [ "$undo" = end_network_change ] && [ -e "$switch/is-trying" ]; then announce 'the old network is being restored; please wait'; fi
    abort_run "$1" "INTERRUPTED in step $step; no file is partly written"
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
            remark "Changes already made: $changes. Full log: $log; to undo them: sh $again rollback"
        else
            remark "Changes already made: $changes. Full log: $log. Fix the problem or revert the description, then apply again."
        fi
    fi
    if [ -n "${is_part_of_ask:-}" ]; then end "$1" 'The node is not complete; see above.'; fi
    end "$1" "To continue, run again: sh $again $call_typed$repeated_options"
}

