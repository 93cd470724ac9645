# --- Firewall changes on trial. Only this node makes them, because it has the terminal for the confirmation
# A node's own rule is a change in two plans: that node's, and the first node's. Whichever script runs at the console
# makes it. The other script finds it done, or leaves it pending because it has no terminal.
{!# A plan has lines "change STEP KIND ...", "+NEW", "-OLD" and "mark on-trial". $results has NODE.plan until that plan
    is applied. $driven_nodes are the nodes that this round applies. #!}

# The node scripts do not get this script's standard input.
PVEGEN_TERMINAL=$(tty)
export PVEGEN_TERMINAL

# save_remaining_plan NODE: writes NODE.remaining, which is its plan without a trial that another node makes for it.
save_remaining_plan() {
    covering_plan=/dev/null
    if [ "$1" != "$first_node" ] && with_results plan "$first_node" has_mark on-trial; then
        # The first node changes the files of all members. Its lines can differ, because it also removes rules.
        covering_plan=$results/$1.plan
    elif can_make_trial_for "$1"; then
        covering_plan=$results/$here.plan
    fi
    drop_known_trial "$results/$1.plan" "$covering_plan" >"$results/$1.remaining" ||
        fail_on_node "$1" 'its plan cannot be read.'
}

# can_make_trial_for NODE: returns whether this node makes a trial, and that other node would not begin its own.
can_make_trial_for() {
    [ "$1" != "$here" ] || return 1
    is_at_console "$here" || return 1
    with_results plan "$here" has_mark on-trial || return 1
    # With --only, a script begins its trial even without a terminal. So its turn must come later.
    padded_nodes=" $selected_nodes "
    [ -z "$only" ] || is_word "$1" "${padded_nodes#*" $here "}"
}

# drop_known_trial PLAN OTHER-PLAN...: prints the plan. It omits a change on trial if the firewall changes of the other
# plans have each of its added and removed lines.
drop_known_trial() {
    filtered_plan=$1
    shift
    awk '
        function end_change() {
            if (!is_on_trial || !has_known_line || has_unknown_line) printf "%s", change
            change = is_on_trial = has_known_line = has_unknown_line = ""
        }
        /^(change|code) / { end_change(); is_firewall = $0 == "change firewall object firewall" }
        !is_filtered { if (is_firewall) known[$0]; next }
        { change = change $0 "\n" }
        is_firewall && $0 == "mark on-trial" { is_on_trial = 1 }
        /^[-+]/ && ($0 in known) { has_known_line = 1 }
        /^[-+]/ && !($0 in known) { has_unknown_line = 1 }
        END { end_change() }' "$@" is_filtered=1 "$filtered_plan"
}

# plan_after_trial NODE: if the node has just made a trial, plans again the later nodes that had one too. Their approved
# plans still bind them. The run ends before a node that still needs a trial.
plan_after_trial() {
    has_mark on-trial "$results/$1.plan" && [ "$1" = "$here" ] || return 0
    replanned_nodes=$(list_trial_nodes "$(drop_words "$driven_nodes" "$1")")
    if [ -z "$replanned_nodes" ]; then return 0; fi
    print_wrapped "Planning $(join_words "$replanned_nodes") again ..."
    run_in_parallel plan_node "$replanned_nodes"
    for replanned_node in $replanned_nodes; do
        if [ -e "$results/$replanned_node.plan" ]; then continue; fi
        print_findings "$replanned_node"
        fail_on_node "$replanned_node" 'planning has failed.'
    done
    for replanned_node in $(list_trial_nodes "$replanned_nodes"); do
        finish 4 "Stopped before $replanned_node, because its firewall still differs. To continue, run:" \
            "  $(format_same_command)"
    done
}

# list_trial_nodes NODES: prints those whose plan has a change on trial, and is not applied yet.
list_trial_nodes() {
    for trial_node in $1; do
        if with_results plan "$trial_node" has_mark on-trial; then printf '%s ' "$trial_node"; fi
    done
}
