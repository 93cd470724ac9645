# --- The command verify, and the last lines of a run
# The verdict comes from these lines of the receipts: "call COMMAND", "status EXIT-STATUS", "bail ..." (the script
# stopped early), "step NAME failed", "step NAME waits" (a task is left), and "access NAME" (removed, but can log in).
# A node's status 2 means that only such access remains, which "finish" reports.
# The run ends with 0 (done), 1 (failed) or 4 (something is left to do).
{!# $selected_nodes take part in the run, and $console_node is the first whose changes need its own console. Only
    $first_node changes cluster-wide objects. "with_results KIND NODES COMMAND" appends these nodes' files to the
    command. #!}

# shellcheck disable=SC2016 # awk text
awk_disagreements={{ awk("all_nodes/disagreements") }}

verify_nodes() {
    print_wrapped "Verifying $(join_words "$selected_nodes") ..."
    run_in_parallel verify_node "$selected_nodes"
    if [ -n "$console_node" ]; then stop_at_console_node; fi
    print_findings "$selected_nodes"
    conclude_from_receipts
}

verify_node() {
    follow_script "$1" verify
    fetch_receipt "$1" verify
    if is_word "$1" "$applied_nodes"; then cat "$results/applied/$1.warnings" >>"$results/$1.output"; fi
}

# conclude_from_receipts: ends the run with the verdict, which does not depend on the command that has verified.
conclude_from_receipts() {
    verified_nodes=$(list_nodes_with_line "$selected_nodes" -x -e 'call verify')
    verified_nodes=$(drop_words "$verified_nodes" "$(list_nodes_with_line "$selected_nodes" -e '^bail ')")
    unverified_nodes=$(drop_words "$selected_nodes" "$verified_nodes")
    if [ -n "$unverified_nodes" ]; then conclude 1 "Could not verify: $(join_words "$unverified_nodes")."; fi
    age_notice=$(describe_older_build)
    failed_nodes=$(list_nodes_with_line "$selected_nodes" -E -e '^(status [^02]|step .* (waits|failed)$)')
    if [ -z "$failed_nodes" ]; then
        if [ -z "$only" ]; then need_agreeing_receipts; fi
        conclude 0 "$(describe_success)" ${age_notice:+"$age_notice"}
    fi
    next_step=${age_notice:-$(advise_next_apply)}
    if [ "$call" = apply ]; then
        verify_findings=$(with_results receipt "$failed_nodes" summarize_findings)
        conclude 4 "Apply has finished, but something is left to do on $(join_words "$failed_nodes"): ${verify_findings:-see above}." \
            "$next_step"
    fi
    conclude 4 "Something is left to do on: $(join_words "$failed_nodes")." "$next_step"
}

# need_agreeing_receipts: ends the run if the nodes, which all pass their own checks, do not fit together.
need_agreeing_receipts() {
    disagreements=$(with_results receipt "$selected_nodes" env "cluster=$cluster" awk "$awk_members$awk_disagreements")
    if [ -z "$disagreements" ]; then return 0; fi
    repair_command="$own_command verify"
    if [ "$(with_results receipt "$selected_nodes" grep -h -e '^pve .' | sort -u | wc -l)" -gt 1 ] && is_bundled update.sh; then
        repair_command="$own_command update --all"
    fi
    conclude 4 "$disagreements" "Not complete, although the checks pass on: $(join_words "$selected_nodes")." \
        'To finish, run:' "  $repair_command"
}

# advise_next_apply: the command has neither --yes nor --plan, which may be why removals or changes are left.
advise_next_apply() {
    printf '%s\n' 'Follow the advice above. Then run, on a terminal:' "  $(format_command apply)"
}

# describe_older_build: prints a notice if a node has applied another build since this one. As for the node's script,
# that alone is no failure: a description from which a change is deleted again gives the earlier build.
describe_older_build() {
    store=/var/lib/pvegen/$cluster
    with_results output "$selected_nodes" grep -q -F -e {{ m("older.end", state=v("$store")) }} || return 0
    echo 'This build is older than the last one applied. Verify with the newest bundle. If this is the newest,' \
        'because you have withdrawn a change, run:'
    echo "  $(format_command 'apply --take-back')"
}

describe_success() {
    if [ -n "$only" ]; then
        echo "The step $only is as described on: $(join_words "$selected_nodes"). No other step was checked."
    elif [ -n "$(list_nodes_with_line "$selected_nodes" -e '^access ')" ]; then
        echo "Not complete, although the checks pass on: $(join_words "$selected_nodes")."
    else
        echo "As described, and no fault was found: $(join_words "$selected_nodes")."
    fi
    unchecked_nodes=$(drop_words "$described_members" "$selected_nodes")
    if [ -z "$unchecked_nodes" ]; then return 0; fi
    echo "Not checked: $(join_words "$unchecked_nodes"). For a report of all nodes, finish with:"
    echo "  $own_command verify"
}

# conclude STATUS LINE...: finishes the run. It is no success unless the members are the described nodes.
conclude() {
    if [ -z "$new_nodes" ] && [ -z "$undescribed_members" ]; then finish "$@"; fi
    concluded_status=$1
    shift
    if [ "$concluded_status" = 0 ]; then concluded_status=4; fi
    finish "$concluded_status" "$@" "$(describe_membership)"
}

# describe_remaining_access: prints who has left the description, but may still log in.
describe_remaining_access() {
    if [ "$call" = apply ] && [ -n "$has_started" ]; then
        members_behind=$(list_members_left_behind)
        if [ -n "$members_behind" ]; then describe_absent_nodes "$members_behind"; fi
        # After a stop for a console, verify has named the access.
        unapplied_nodes=$(list_nodes_awaiting_access_changes)
        if [ -n "$unapplied_nodes" ] && [ -z "$(list_nodes_with_line "$unapplied_nodes" -x -e 'call verify')" ]; then
            echo "The planned changes to access, including any removals, take effect only when you apply: $(join_words "$unapplied_nodes")."
        fi
    fi
    # shellcheck disable=SC2016 # awk text
    with_results receipt "$selected_nodes" awk '
        $1 == "node" { node = $2 }
        sub(/^access /, "") {
            if (!has_name[$0]++) names = names ", " $0
            if (!has_node[node]++) nodes = nodes ", " node
            if (/^(user|token|acl|root-key)\//) is_everywhere = 1
        }
        END {
            place = is_everywhere ? "all nodes" : substr(nodes, 3)
            if (names != "") print "Access remains on " place ": " substr(names, 3)
        }'
}

# list_nodes_awaiting_access_changes: a plan stays in $results until it is applied.
list_nodes_awaiting_access_changes() {
    for awaiting_node in $selected_nodes; do
        if with_results plan "$awaiting_node" has_mark changes-access; then printf '%s ' "$awaiting_node"; fi
    done
}

# list_members_left_behind: prints the nodes that --node has left out, and that may keep old accounts and keys.
list_members_left_behind() {
    for omitted_node in $(drop_words "$described_nodes" "$selected_nodes"); do
        if ! is_word "$omitted_node" "$member_nodes"; then
            [ "$omitted_node" = "$first_node" ] || continue
        elif is_up "$omitted_node"; then
            [ -n "$has_changed_logins" ] || [ "$omitted_node" = "$first_node" ] || continue
            if has_applied_script "$omitted_node"; then continue; fi
        fi
        printf '%s ' "$omitted_node"
    done
}
