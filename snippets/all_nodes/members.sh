# --- The nodes that take part
#   $member_nodes    the running cluster, which consists of $described_members and $undescribed_members
#   $selected_nodes  the described members that --node names; by default all of them
#   $new_nodes       the nodes that would be selected, but have yet to join
#   $reached_nodes   the selected nodes that have got their script, and still accept a login
#   $other_nodes     NODE=ADDRESS for each member
{!# read_members prints "cluster NAME ..." and a line "node NAME ..." for each member, with its address in field 5.
    "keep_words A B" is the intersection of two lists, and "drop_words A B" their difference. #!}

# find_members: compares the description with the running cluster. A run covers $selected_nodes.
find_members() {
    # The script of a single node starts pve-cluster itself. But an unfinished update is recorded only in /etc/pve.
    if ! member_records=$(read_members) && { [ -n "$is_cluster" ] || [ "$call" = update ]; }; then
        refuse "pve-cluster is not running on $here." "$(advise_own_script)"
    fi
    running_cluster=$(printf '%s\n' "$member_records" | awk '$1 == "cluster" { print $2 }')
    # After a boot, pmxcfs names no cluster until it has connected to corosync.
    if [ -n "$is_cluster" ] && [ -z "$running_cluster" ] && [ -e /etc/pve/corosync.conf ]; then
        refuse "pve-cluster on $here has not connected to corosync. Try again in a minute." \
            'If that does not help, see: journalctl -b -u pve-cluster -u corosync'
    elif [ -n "$is_cluster" ] && [ "$running_cluster" != "$cluster" ]; then
        is_other_site=${running_cluster:+yes}
        refuse "$here is not a member of the cluster $cluster." "$(advise_own_script)"
    elif [ -z "$is_cluster" ] && [ "$here" != "$first_node" ]; then
        is_other_site=yes
        refuse "This build is for the node $first_node, not for $here."
    fi
    member_nodes=$(list_member_nodes | paste -s -d ' ' -)
    member_nodes=${member_nodes:-$here}
    undescribed_members=$(drop_words "$member_nodes" "$described_nodes")
    described_members=$(keep_words "$described_nodes" "$member_nodes")
    new_nodes=$(drop_words "${named_nodes:-$described_nodes}" "$member_nodes")
    selected_nodes=$(keep_words "$described_members" "${named_nodes:-$described_nodes}")
    [ -n "$selected_nodes" ] || refuse "$(describe_membership)"
    # print_login recognizes a login that another node has relayed by this list.
    other_nodes=$(printf '%s\n' "$member_records" | awk '$1 == "node" { printf "%s=%s ", $2, $5 }')
}

advise_own_script() {
    if [ "$call" = update ] && [ -z "$member_records" ] && is_update_script /root/update.sh; then
        echo 'To continue an interrupted update, run: sh /root/update.sh'
    elif is_word "$here" "$described_nodes"; then
        echo "To set this node up, unpack the bundle here, and run: sh $here.sh apply --ask"
    else
        echo "Run this on one of: $(join_words "$described_nodes")."
    fi
}

# describe_membership: prints how the members differ from the described nodes, if they do.
describe_membership() {
    for new_node in $new_nodes; do
        echo "$new_node has yet to join. Unpack the bundle at its console, and run there:"
        echo "  sh $new_node.sh apply --ask"
    done
    for undescribed_member in $undescribed_members; do
        echo "$undescribed_member is a member, but is not described, so it keeps its accounts and keys." \
            'Describe it, or remove it with the runbook of: pvegen diff --runbook DIR'
    done
}

# reach_selected_nodes: gives each node its script. It ends the run unless all of them answer.
reach_selected_nodes() {
    for selected_node in $selected_nodes; do
        if prepare_node "$selected_node" 2>"$results/error"; then
            reached_nodes="$reached_nodes $selected_node"
        else
            print_wrapped "$selected_node: $(print_last_error)"
        fi
    done
    absent_nodes=$(drop_words "$selected_nodes" "$reached_nodes")
    if [ -z "$absent_nodes" ]; then return 0; fi
    set -- "Nothing was changed, because these nodes are not available: $(join_words "$absent_nodes")."
    if [ -n "$reached_nodes" ] && [ -z "$updates_all" ]; then
        set -- "$@" "For the others, run:" "  $(format_same_command "$reached_nodes")"
    fi
    if is_word "$call" 'check plan apply'; then set -- "$@" "$(describe_absent_nodes "$absent_nodes")"; fi
    finish 1 "$@"
}

# describe_absent_nodes NODES: prints the access that remains while these nodes are left out.
describe_absent_nodes() {
    if is_word "$first_node" "$1"; then
        echo "Only the first node, $first_node, changes users, root's keys and other cluster-wide objects. If it" \
            "stays away, move another [[node]] table to the top, then build and bundle again. Until then, anyone whom" \
            'you have removed keeps their access to all nodes.'
    else
        echo "Anyone whose account or key you have removed can still log in to: $(join_words "$1")."
    fi
}

# stop_for_manual_steps: ends the run while a step of the bundle's change.sh is due.
stop_for_manual_steps() {
    is_bundled change.sh || return 0
    change_date=$(find_change_date)
    cp "$folder/change.sh" "$results/"
    touch -d "@$change_date" "$results/change.sh"
    change_progress=$(cd "$results" && sh change.sh </dev/null 2>&1)
    change_status=$? # 0: all steps are done; 2: a step is due
    if [ "$change_status" = 0 ]; then return 0; fi
    print_wrapped "$change_progress" ''
    if [ "$change_status" != 2 ]; then finish 1 'Nothing was changed, because change.sh has failed.'; fi
    if [ "$call" != apply ]; then
        finish 4 "Manual steps come first. To copy change.sh to /root on the members, run:" "  $own_command apply"
    fi
    for member_node in $member_nodes; do
        deliver_runbook "$member_node" 2>"$results/error" ||
            print_wrapped "$member_node has not got change.sh: $(print_last_error)"
    done
    finish 4 "Nothing was applied. Run these manual steps in /root first, and then:" "  $(format_same_command)"
}

# find_change_date: prints when the first member got this change.sh, or else the present time, in seconds since 1970.
# change.sh distinguishes old machines from reinstalled ones by its own date, and a reinstalled one has no earlier copy.
find_change_date() {
    {
        date +%s
        for dated_node in $(list_member_nodes online); do
            on_node "$dated_node" sh -c 'cmp -s - /root/change.sh && date -r /root/change.sh +%s' <"$folder/change.sh"
        done 2>/dev/null
    } | grep -x -E -e '[0-9]{10,}' | sort -n | head -n 1 # fewer digits: the bundle's own date, which is in 1980
}

# deliver_runbook NODE: copies the files that the manual steps use.
deliver_runbook() {
    put_file "$1" /root/change.sh "$folder/change.sh" || return 1
    on_node "$1" touch -d "@$change_date" /root/change.sh </dev/null || return 1
    put_file "$1" /root/CHANGE.md "$folder/CHANGE.md" || return 1
    if is_word "$1" "$described_nodes"; then install_script "$1"; fi
    return 0
}
