# --- Plans, and which of them this script may apply

# show_plans: the commands check and plan.
show_plans() {
    plan_nodes
    need_all_plans
    show_rows "$(with_results plan "$selected_nodes" print_plans)"
    find_console_node
    if [ -n "$console_node" ]; then print_wrapped "$(describe_console_change)"; fi
    if with_results plan "$selected_nodes" has_planned_changes; then
        apply_command=$(format_command apply)
        if [ "$call" = plan ]; then apply_command="$apply_command --plan REPORT"; fi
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
    run_script "$1" plan "$run_folder/$1.plan" >"$results/$1.output"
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

# find_console_node: sets $console_node to the first node that needs its own console, and $driven_nodes to those before.
find_console_node() {
    console_node='' driven_nodes=''
    for judged_node in $selected_nodes; do
        if ! console_step=$(is_safe_to_drive <"$results/$judged_node.plan"); then
            console_node=$judged_node
            return 0
        fi
        driven_nodes="$driven_nodes $judged_node"
    done
}

# is_safe_to_drive <PLAN: returns whether all changes are of a safe kind, and otherwise prints the step of one that is
# not. A node's script can also demand its own console for a change of such a kind.
is_safe_to_drive() {
    awk '
        /^change / {
            step = $2
            is_listed = $3 ~ /^(file|directory|unit|object|command|record|removal)$/ || step " " $3 == "qdevice cluster"
        }
        step != "" && !is_listed || $0 == "mark needs-console" { print step; exit 1 }'
}

describe_console_change() {
    echo "Left for later: $(join_words "$(drop_words "$selected_nodes" "$driven_nodes")")."
    echo "apply stops before $console_node, because its step $console_step needs that node's console. Run there:"
    echo "  $(format_console_command)"
}

format_console_command() {
    echo "sh /root/$console_node.sh apply --ask${only:+ --only $only}$overrides"
}
