# --- Changes that need a node's own console
# The run drives (applies) the nodes in order, up to the first such change. The remaining nodes wait.
{!# A plan has lines "change STEP KIND ..." and "mark LABEL". #!}

supplied_nodes=''

# find_console_node: sets $console_nodes to the nodes that this run cannot change, $console_node to the first of them,
# and $driven_nodes to the nodes before it.
find_console_node() {
    console_node='' console_nodes='' driven_nodes=''
    for judged_node in $selected_nodes; do
        place=remote
        # The node's turn comes only after those of the nodes before it.
        if [ -z "$console_node" ] && is_at_console "$judged_node"; then place=console; fi
        save_remaining_plan "$judged_node"
        reached_address=$(get_reached_address "$judged_node")
        if [ "$reached_address" = "$judged_node" ] && has_mark keeps-address "$results/$judged_node.plan"; then
            reached_address=$(get_detected_address "$judged_node")
        fi
        if ! unsafe_step=$(is_safe_to_drive "$place" "$reached_address" <"$results/$judged_node.remaining"); then
            console_nodes="$console_nodes $judged_node"
            if [ -z "$console_node" ]; then console_node=$judged_node console_step=$unsafe_step; fi
        elif [ -z "$console_node" ]; then
            driven_nodes="$driven_nodes $judged_node"
        fi
    done
}

# is_at_console NODE: returns whether the administrator attends this run on that node, as for "apply --ask".
is_at_console() {
    [ "$1" = "$here" ] && has_terminal && [ -z "$yes" ]
}

# is_safe_to_drive console|remote [ADDRESS] <PLAN: returns whether all changes are of a kind that is safe from that
# place, and otherwise prints the step of one that is not. From elsewhere, a network change is safe only if the node's
# script says that it keeps that address. The script can also demand its own console for any change.
is_safe_to_drive() {
    awk -v place="${1:-remote}" -v address="${2:-}" '
        /^change / {
            if (step != "" && !is_safe) exit
            step = $2; kind = $3
            is_safe = kind ~ /^(file|directory|unit|object|command|record|removal)$/
            if (step ~ /^(create|join|qdevice)$/ && kind == "cluster") is_safe = 1
            if (place == "console" && kind == "network") is_safe = 1
        }
        kind == "network" && $0 == "mark keeps-address " address { is_safe = 1 }
        place != "console" && $0 == "mark needs-console" { is_safe = 0; exit }
        END { if (step != "" && !is_safe) { print step; exit 1 } }'
}

list_waiting_nodes() {
    drop_words "$selected_nodes" "$driven_nodes"
}

# describe_console_change: it names no command, because the nodes do not have their scripts yet.
describe_console_change() {
    echo "Left for later: $(join_words "$(list_waiting_nodes)")."
    echo "apply stops before $console_node, because its step $console_step needs that node's console."
}

# supply_waiting_nodes: puts their scripts in /root, and adds those that have them to $supplied_nodes.
supply_waiting_nodes() {
    for waiting_node in $(drop_words "$(list_waiting_nodes)" "${supplied_nodes:-}"); do
        install_script "$waiting_node"
        if has_current_copy "$waiting_node" "$waiting_node.sh"; then
            supplied_nodes="${supplied_nodes:-} $waiting_node"
        fi
    done
}

# stop_at_console_node: the findings of verify are expected now, so they are only in the report.
stop_at_console_node() {
    supply_waiting_nodes
    keeps_medium=yes
    stop_reason="Stopped before $console_node, because its step $console_step needs that node's console."
    # "apply --ask" would make a new plan, which nobody has reviewed. But this script runs only on a member.
    if [ -n "$reviewed_report" ] && ! is_word "$console_node" "$joining_nodes" &&
        is_safe_to_drive console <"$results/$console_node.plan" >/dev/null; then
        conclude 4 "$stop_reason" "Take the bundle and the report along. On $console_node, $(describe_start):" \
            "  $(format_same_command)"
    fi
    conclude 4 "$stop_reason" "$(list_console_commands)" \
        "Then finish here, or on ${console_nodes##* } or any other member. There, $(describe_start):" \
        "  $(format_same_command)"
}

# describe_start: prints what another node needs for the command of this run. Only the launcher takes a packed bundle.
describe_start() {
    if [ -n "${PVEGEN_BUNDLE:-}" ]; then
        echo 'mount the stick as you did here, and run'
    else
        echo 'unpack the bundle as you did here, and run'
    fi
}

list_console_commands() {
    for visited_node in $console_nodes; do
        if is_word "$visited_node" "${supplied_nodes:-}"; then
            echo "On $visited_node, run:"
            visited_script=/root/$visited_node.sh
        else
            echo "On $visited_node, unpack the bundle, and run:"
            visited_script=$visited_node.sh
        fi
        echo "  sh $visited_script apply --ask${only:+ --only $only}$overrides$(print_medium_option "$visited_node")"
        describe_host_keys "$visited_node"
    done
}
