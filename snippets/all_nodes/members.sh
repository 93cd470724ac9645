# --- The nodes that take part
#   $member_nodes    the running cluster, which consists of $described_members and $undescribed_members
#   $selected_nodes  the described members that --node names, by default all of them, and $joining_nodes
#   $new_nodes       the nodes that would be selected, but have yet to join, and that this run does not reach
#   $reached_nodes   the selected nodes that have got their script, and still accept a login
#   $other_nodes     NODE=ADDRESS for each member
{!# read_members prints "cluster NAME ..." and a line "node NAME ..." for each member, with its address in field 5.
    "keep_words A B" is the intersection of two lists, and "drop_words A B" their difference. #!}

is_fresh_site='' creates_cluster=''

# find_members: compares the description with the running cluster. A run covers $selected_nodes.
find_members() {
    if [ -n "$is_cluster" ] && can_create_cluster; then is_fresh_site=yes creates_cluster=yes; fi
    if ! member_records=$(read_members) && needs_pve_cluster; then
        refuse "pve-cluster is not running on $here." "$(advise_own_script)"
    fi
    running_cluster=$(printf '%s\n' "$member_records" | awk '$1 == "cluster" { print $2 }')
    # After a boot, pmxcfs names no cluster until it has connected to corosync.
    if [ -n "$is_cluster" ] && [ -z "$running_cluster" ] && [ -e /etc/pve/corosync.conf ]; then
        refuse "pve-cluster on $here has not connected to corosync. Try again in a minute." \
            'If that does not help, see: journalctl -b -u pve-cluster -u corosync'
    elif [ -n "$is_cluster" ] && [ -z "$is_fresh_site" ] && [ "$running_cluster" != "$cluster" ]; then
        is_other_site=${running_cluster:+yes}
        refuse "$here is not a member of the cluster $cluster." \
            "Run apply on a member. If there is none yet, run it for all nodes on $first_node." "$(advise_own_script)"
    elif [ -z "$is_cluster" ] && [ "$here" != "$first_node" ]; then
        is_other_site=yes
        refuse "This build is for the node $first_node, not for $here."
    fi
    read_membership
    new_nodes=$(drop_words "${named_nodes:-$described_nodes}" "$member_nodes")
    selected_nodes=$(keep_words "$described_members" "${named_nodes:-$described_nodes}")
    if [ -n "$selected_nodes" ]; then return 0; fi
    if [ -z "$described_members" ] || ! can_reach_new_nodes; then refuse "$(describe_membership)"; fi
}

# needs_pve_cluster: a node without a cluster starts it itself. But an unfinished update is recorded only in /etc/pve.
needs_pve_cluster() {
    [ "$call" = update ] || { [ -n "$is_cluster" ] && [ -z "$is_fresh_site" ]; }
}

# can_reach_new_nodes: returns whether the command covers nodes outside the cluster.
can_reach_new_nodes() {
    is_word "$call" 'check plan apply' && [ -z "$only" ]
}

# can_create_cluster: returns whether the run covers this node, which is the first one, and is known to have no cluster.
can_create_cluster() {
    [ "$here" = "$first_node" ] && is_word "$here" "${named_nodes:-$here}" && can_reach_new_nodes || return 1
    if [ -e /etc/pve/corosync.conf ] || [ -n "$(list_member_nodes)" ]; then return 1; fi
    # Without pve-cluster, only a machine that has no corosync key is known never to have been a member.
    read_members >/dev/null || [ ! -e /etc/corosync/authkey ]
}

# read_membership: sets the lists that depend only on the running cluster. A node without one is its only member.
read_membership() {
    member_nodes=$(list_member_nodes | paste -s -d ' ' -)
    member_nodes=${member_nodes:-$here}
    undescribed_members=$(drop_words "$member_nodes" "$described_nodes")
    described_members=$(keep_words "$described_nodes" "$member_nodes")
    # print_login recognizes a login that another node has relayed by this list.
    other_nodes=$(read_members | awk '$1 == "node" { printf "%s=%s ", $2, $5 }')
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
            "stays away, move another [[node]] table to the top, with its [[node.*]] tables. Then build and bundle" \
            'again. Until then, anyone whom you have removed keeps their access to all nodes.'
    else
        echo "Anyone whose account or key you have removed can still log in to: $(join_words "$1")."
    fi
}
