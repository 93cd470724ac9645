# --- The command apply
# A round plans all nodes, gets approval, and applies $driven_nodes: those that this run can change without another
# console. A node is exposed once it gets a change that can lock the administrator out. A mark is a label on a change in
# a plan. $results has NODE.plan until that plan is applied, and the folders reviewed/ (the plans of --plan), approved/
# and applied/ (receipts). "finish STATUS" ends the run: 1 means failed, and 4 that something is left to do.
{!# $allows_removals is set by --allow-removals. $console_node is the first node that needs its own console.
    "with_results KIND NODES COMMAND" appends these nodes' files of that kind to the command. #!}

apply_and_verify() {
    plan_nodes
    if offer_secrets "$(list_unplanned_nodes)" is_secret_needed_to_plan; then plan_nodes; fi
    need_all_plans
    find_console_node
    log_in_to_qdevice_host
    approve_plans
    record_bundle_date
    # The date of this copy tells change.sh later that the joined machine is the new one.
    if [ -n "$is_join_due" ]; then deliver_runbooks; fi
    remove_abandoned_keys
    apply_plans
    # Some changes wait for the last node to join.
    if [ -n "$has_new_member" ]; then apply_further_changes; fi
    # A secret can release other changes, and a removal can wait for another one. So up to two rounds follow.
    for _ in second third; do
        if ! offer_secrets "$driven_nodes" && ! can_remove_more; then break; fi
        apply_further_changes || break
    done
    report_unused_sealed_secrets
    close_admissions
    if [ -n "$has_new_member" ]; then stop_for_manual_steps; fi
    verify_nodes
}

# close_admissions: ends the temporary password logins of "admit", once all described nodes have joined.
close_admissions() {
    if [ -n "$only" ] || [ "$described_members" != "$described_nodes" ]; then return 0; fi
    for admitting_node in $applied_nodes; do
        has_open_admission "$admitting_node" || { need_answer "$?" "$admitting_node" && continue; }
        on_node "$admitting_node" sh "$run_folder/$admitting_node.sh" close </dev/null >"$results/closing" 2>&1 ||
            fail_on_node "$admitting_node" "$(filter_messages <"$results/closing")"
        print_wrapped "$admitting_node: $(filter_messages <"$results/closing")"
        # sshd was restarted, and may not listen yet.
        on_node "$admitting_node" true </dev/null >/dev/null 2>&1 || sleep 3
    done
}

has_open_admission() {
    query_node "$1" test -e /run/pvegen/close </dev/null >/dev/null
}

# apply_further_changes: plans and applies again. Fails if there is nothing to apply.
apply_further_changes() {
    plan_nodes
    need_all_plans
    find_console_node
    if ! with_results plan "$driven_nodes" has_planned_changes; then
        with_results plan "$driven_nodes" rm -f
        return 1
    elif are_plans_approved; then
        store_approved_plans "$results"
    elif [ -n "$reviewed_report" ]; then
        return 1
    else
        approve_plans {{ m("ask.further_changes") }}
    fi
    apply_plans
}

withholds_removals() {
    [ -n "$yes" ] && [ -z "$allows_removals" ]
}

# can_remove_more: returns whether a node has reported a removal that needs a new plan.
can_remove_more() {
    ! withholds_removals && with_results receipt "$driven_nodes" grep -q -s -e ' # TODO by plan'
}

# are_plans_approved: returns whether the new plans have only changes that were approved in an earlier round.
are_plans_approved() {
    for covered_node in $driven_nodes; do
        [ -e "$results/approved/$covered_node.plan" ] || return 1
        # The first node makes the trial that was shown for a joining node.
        drop_known_trial "$results/$covered_node.plan" "$results"/approved/*.plan |
            is_plan_covered - "$results/approved/$covered_node.plan" || return 1
    done
}

# approve_plans [NOTICE]: shows the plans of $driven_nodes, and gets their approval. It ends the run without one.
approve_plans() {
    if [ -z "$driven_nodes" ]; then return 0; fi
    plan_notices=$(printf '%s\n' "${1:-}" "$(list_plan_notices)" | sed '/^$/d')
    if [ -n "$reviewed_report" ]; then
        store_approved_plans "$results/reviewed"
        recheck_plans "$driven_nodes"
    else
        store_approved_plans "$results"
    fi
    if [ -z "$yes" ] && [ -z "$reviewed_report" ] && with_results plan "$driven_nodes" has_planned_changes; then
        # The first lines of the run have left the screen by the time of the question.
        plan_notices=$(printf '%s\n' ${date_notice:+"$date_notice"} "$plan_notices")
        with_results plan "$driven_nodes" confirm_summary "$plan_notices" ||
            finish 4 "Not confirmed. $(describe_progress)"
        recheck_plans "$driven_nodes"
    else
        with_results plan "$driven_nodes" print_plans
        if [ -n "$plan_notices" ]; then print_wrapped "$plan_notices"; fi
    fi
}

# list_plan_notices: prints what the administrator must know before the question, apart from the changes.
list_plan_notices() {
    if [ -n "${site_notice:-}" ]; then printf '%s\n' "$site_notice"; fi
    describe_membership
    if [ -n "$console_node" ]; then describe_console_change; fi
    if with_results plan "$driven_nodes" has_mark can-lock-out; then
        echo 'Only the logins between nodes are tested, not your access from outside.'
    fi
    if with_results plan "$driven_nodes" has_mark on-trial; then describe_firewall_trial "/root/$here.sh"; fi
    if withholds_removals && with_results plan "$driven_nodes" has_planned_removals; then
        echo 'The removals stay pending, because --allow-removals is not given.'
    fi
    if [ -z "$reviewed_report" ]; then return 0; fi
    for reviewed_node in $driven_nodes; do
        sed -n "\$s/^code /$reviewed_node: reviewed plan /p" "$results/reviewed/$reviewed_node.plan" # its last line
    done
}

# store_approved_plans FOLDER: gives each node the plan to which its apply is bound.
store_approved_plans() {
    for approved_node in $driven_nodes; do
        cp "$1/$approved_node.plan" "$results/approved/"
        put_file "$approved_node" "$run_folder/approved.plan" "$1/$approved_node.plan" 2>"$results/error" ||
            finish 1 "$approved_node: $(print_last_error)" "$(describe_progress)"
    done
}

# recheck_plans NODES: ends the run if one of them has changed since its plan was made.
recheck_plans() {
    run_in_parallel recheck_plan "$1"
    stale_nodes=$(list_nodes_without_status '0 2' "$1") # as in has_finished
    if [ -z "$stale_nodes" ]; then return 0; fi
    print_findings "$stale_nodes"
    planning_command=$(format_same_command)
    if [ -n "$reviewed_report" ]; then planning_command=$(format_command plan); fi
    finish 1 "These nodes have refused their plans: $(join_words "$stale_nodes"). $(describe_progress)" \
        "For new plans, run:" "  $planning_command"
}

recheck_plan() {
    follow_script "$1" check --plan "$run_folder/approved.plan"
    fetch_receipt "$1" check
}

# apply_plans: applies $driven_nodes in order. Even an empty plan is applied, because a node records its last build.
apply_plans() {
    supply_waiting_nodes # after its own network change, this node may not reach them
    has_paused=''
    for driven_node in $driven_nodes; do
        driven_plan=$results/$driven_node.plan
        exposed_before=$exposed_nodes can_lock_out=''
        if has_mark can-lock-out "$driven_plan"; then
            can_lock_out=yes
            expose_node "$driven_node"
        fi
        if has_mark changes-logins "$driven_plan"; then has_changed_logins=yes; fi
        apply_node "$driven_node"
        plan_after_trial "$driven_node"
        rm -f "$driven_plan"
        # A plan's changes may all be conditional, such as those that wait for a secret.
        if [ "$(count_changes <"$results/$driven_node.output")" = 0 ]; then
            exposed_nodes=$exposed_before
        elif [ -n "$can_lock_out" ]; then
            pause_for_login "$driven_node" 'If a login fails, correct the description.'
        fi
    done
}

# apply_node NODE: runs its script, and ends the run if that or a new login fails.
apply_node() {
    need_shared_login "$1"
    install_script "$1" # after a failure, the temporary copy runs
    # A script makes every removal in its plan, and none without a plan.
    bound_plan=$run_folder/approved.plan
    if withholds_removals && has_planned_removals "$results/$1.plan"; then
        recheck_plans "$1"
        bound_plan=''
    fi
    begin_node_change "$1"
    rm -f "$results/$1.receipt"
    begin_join "$1"
    admit_to_qdevice_host "$1"
    follow_apply "$1" ${bound_plan:+--plan "$bound_plan"}
    end_join "$1"
    if ! has_finished "$1"; then
        fetch_receipt "$1" apply
        print_findings "$1"
        fail_on_node "$1" 'apply has failed.'
    fi
    need_new_login "$1"
    fetch_receipt "$1" apply || fail_on_node "$1" 'apply has left no receipt.'
    cp "$results/$1.receipt" "$results/applied/"
    select_warnings <"$results/$1.output" >"$results/applied/$1.warnings"
    applied_nodes=$(keep_words "$selected_nodes" "$applied_nodes $1")
    print_wrapped "$1: changes made: $(count_changes <"$results/$1.output")"
}

# begin_node_change NODE: notes whether the node accepts a login now. This node need not accept its own.
begin_node_change() {
    has_started=yes accepted_login=yes
    if [ "$1" = "$here" ] && ! log_in "$1" true </dev/null >/dev/null 2>&1; then accepted_login=''; fi
}

# need_new_login NODE: ends the run if the node no longer accepts that login.
need_new_login() {
    if [ -z "$accepted_login" ] || log_in "$1" true </dev/null >/dev/null 2>"$results/error"; then return 0; fi
    # Further rejected logins could get this node banned.
    if [ "$1" != "$here" ]; then reached_nodes=$(drop_words "$reached_nodes" "$1"); fi
    fail_on_node "$1" "a new login has failed after the change. Repair that at its console: $(print_last_error)"
}

# fail_on_node NODE WHY
fail_on_node() {
    finish 1 "Stopped at $1: $2" "Fix the problem, then run:" "  $(format_same_command)"
}

# expose_node NODE: notes that the node is about to get a change that can lock out.
expose_node() {
    exposed_nodes=$(keep_words "$selected_nodes" "$exposed_nodes $1")
}

# pause_for_login NODE REPAIR [COMMAND]: lets the administrator test the first node that a round of plans, or a secret,
# has exposed, while the others lack that change. A new cluster has no earlier access to protect.
pause_for_login() {
    changed_node=$1 repair_advice=$2 repair_command=${3:-}
    last_driven_node=${driven_nodes##* }
    if [ -n "$has_paused" ] || [ "$changed_node" = "$last_driven_node" ]; then return 0; fi
    if [ -n "$yes" ] || [ -n "$creates_cluster" ] || ! has_terminal; then return 0; fi
    has_paused=yes
    print_wrapped "Access to $changed_node from outside is untested. Try a new SSH login and the web interface now."
    ask_yes 'Continue with the other nodes? Type yes:' ||
        finish 4 "Stopped after $changed_node. $repair_advice" ${repair_command:+"  $repair_command"} \
            'To continue, run:' "  $(format_same_command)"
}

describe_progress() {
    if [ -n "$has_started" ]; then echo 'The changes so far remain.'; else echo 'Nothing was changed.'; fi
}
