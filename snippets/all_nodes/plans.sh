# --- Plans
# "conclude STATUS" ends the run: 0 means done, 1 failed, and 4 that something is left to do.
# "with_results plan NODES COMMAND" runs the command with these nodes' plan files as its arguments.

# show_plans: the commands check and plan.
show_plans() {
    plan_nodes
    need_all_plans
    show_rows "$(with_results plan "$selected_nodes" print_plans)"
    find_console_node
    if [ -n "$console_node" ]; then print_wrapped "$(describe_console_change)"; fi
    if with_results plan "$selected_nodes" has_planned_changes; then
        apply_command=$(format_command apply)
        if [ "$call" = plan ] && write_report_once; then
            apply_command="$apply_command --plan $(quote_words "$report_path")"
        fi
        conclude 4 "To apply these changes:" "  $apply_command"
    elif [ -n "$(list_nodes_without_status 0 "$selected_nodes")" ]; then
        conclude 4 'Manual tasks are left; see above.'
    fi
    conclude 0 "Nothing to change${only:+ in the step $only} on: $(join_words "$selected_nodes")."
}

plan_nodes() {
    print_wrapped "Planning $(join_words "$selected_nodes") ..."
    run_in_parallel plan_node "$selected_nodes"
}

# plan_node NODE: fetches a new plan, and the receipt of its check.
plan_node() {
    rm -f "$results/$1.plan"
    follow_script "$1" plan "$run_folder/$1.plan"
    fetch_receipt "$1" plan
    if has_finished "$1"; then fetch_file "$1" "$run_folder/$1.plan" plan; fi
}

list_unplanned_nodes() {
    for planned_node in $selected_nodes; do
        if [ ! -e "$results/$planned_node.plan" ]; then printf '%s ' "$planned_node"; fi
    done
}

need_all_plans() {
    unplanned_nodes=$(list_unplanned_nodes)
    if [ -z "$unplanned_nodes" ]; then return 0; fi
    print_findings "$unplanned_nodes"
    conclude 1 "Planning has failed on: $(join_words "$unplanned_nodes"). $(describe_progress)"
}
