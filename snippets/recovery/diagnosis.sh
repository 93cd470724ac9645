# --- Diagnosis of a cluster
{!# $nodes has NODE=ADDRESS,... for each described node, and $here is this one. $database is pmxcfs's config.db. #!}

# run_at_address NODE ADDRESS COMMAND...: runs the command there. Returns 255 if the login fails.
run_at_address() {
    login_name=$1 login_address=$2
    shift 2
    # From pve-cluster 8.0.6 on Proxmox VE keeps the host keys there.
    known=/etc/pve/nodes/$login_name/ssh_known_hosts
    [ -r "$known" ] || known=/root/.ssh/known_hosts
    try_query ssh -n -o BatchMode=yes -o ConnectTimeout=5 -o "HostKeyAlias=$login_name" -o "UserKnownHostsFile=$known" \
        "root@$login_address" "$@"
}

# run_on_node NODE COMMAND...: runs the command on any described node. Returns 255 if no address allows a login.
run_on_node() {
    asked_node=$1
    shift
    if [ "$asked_node" = "$here" ]; then
        try_query "$@"
        return
    fi
    for asked_address in $(say "$nodes" | tr ' ' '\n' | sed -n "s/^$asked_node=//p" | tr , ' '); do
        run_at_address "$asked_node" "$asked_address" "$@"
        asked_status=$?
        [ "$asked_status" = 255 ] || return "$asked_status"
    done
    return 255
}

# list_stopped_services NODE: prints the cluster services that do not run there, each after a space. systemctl is asked
# for one unit at a time, because it succeeds if any of several is active. It exits with 3 for an inactive one.
list_stopped_services() {
    for service in corosync pve-cluster; do
        run_on_node "$1" systemctl is-active "$service" >/dev/null
        [ "$?" != 3 ] || printf ' %s' "$service"
    done
}

# get_node_state NODE=ADDRESS,...: prints "quorum", "on", "unknown" or "off". A node is off if none of its addresses
# responds, and its state is unknown if it responds but the login or the query fails.
get_node_state() {
    node_state=off
    for address in $(say "${1#*=}" | tr , ' '); do
        does_machine_respond "$address" || continue
        node_state=unknown
        # Only a node without /etc/pve may have no answer. A mount whose pmxcfs has died has no such file either.
        view=$(run_at_address "${1%%=*}" "$address" 'test ! -e /etc/pve/.members || cat /etc/pve/.members') || continue
        if is_quorate_view "$(say "$view" | parse_members)"; then say quorum; else say on; fi
        return 0
    done
    say "$node_state"
}

# survey_nodes: sorts the other nodes by state into $off, $unknown, $on and $quorate.
survey_nodes() {
    off='' unknown='' on='' quorate=''
    for node in $nodes; do
        name=${node%%=*}
        [ "$name" != "$here" ] || continue
        case $(get_node_state "$node") in
            quorum) quorate="$quorate $name" ;;
            on) on="$on $name" ;;
            unknown) unknown="$unknown $name" ;;
            *) off="$off $name" ;;
        esac
    done
    require_answers
}

advise_rejoin() {
    say "This machine is not a member. Remove the old node of this name, then join with this node's script." \
        "For the steps: pvegen diff --replaced $here --runbook DIR"
}

advise_new_database() {
    say "This node's /etc/pve database is damaged. To fetch a new one from the other nodes:" \
        "  systemctl stop pve-cluster; mv $database* /root/; systemctl start pve-cluster"
}

# advise_on_stopped_services NODE...: prints how to start the cluster services of these nodes. Fails if all of them run.
advise_on_stopped_services() {
    for examined_node in "$@"; do
        stopped_services=$(list_stopped_services "$examined_node")
        [ -n "$stopped_services" ] || continue
        say "Not running on $examined_node:$stopped_services. Run there, to start the cluster services and see why they stopped:" \
            '  systemctl start corosync pve-cluster; journalctl -b -u corosync -u pve-cluster'
    done | grep .
}

# advise_on_isolation: prints why this node is not part of the cluster that works on $quorate, and the fix.
advise_on_isolation() {
    say "The cluster is working on$quorate, but without this node."
    if ! is_intact "$database"; then
        advise_new_database
    elif ! advise_on_stopped_services "$here"; then
        say 'It is cut off. Repair its network (corosync-cfgtool -s), then run here:' '  systemctl restart corosync pve-cluster'
    fi
    say "Never force quorum on this node: its guests may already be running on$quorate."
}

# advise_on_reinstalled_nodes: a reinstalled node responds, but rejects the login, and its corosync never returns.
advise_on_reinstalled_nodes() {
    [ -n "$unknown" ] || return 0
    say '' "The login failed on$unknown, as it does after a reinstallation. Only if that is the cause, power off$unknown, and run:" \
        "  sh dead_cluster.sh quorum$unknown$off" 'Then start the reinstalled nodes, and run: pvegen apply'
}

diagnose() {
    survey_nodes
    # A failure of sqlite3 itself must not lead to the advice for a damaged database.
    has_quorum "$cluster" || is_intact "$database"
    require_answers
    if [ -n "$unknown" ]; then show_failed_queries; fi
    say "Node $here, cluster $cluster" "  up, with quorum:   ${quorate:- no other node}" "  up, no quorum:     ${on:- no other node}" \
        ${unknown:+"  up, login failed:  $unknown"} "  off or unreachable:${off:- none}" \
        "  votes:              $(get_votes total) of $(get_votes expected); needed: $(get_votes quorum)" \
        "  last local copy:    $(list_copies | tail -n 1 | grep . || say none)" ''
    # shellcheck disable=SC2086 # $on is a list of names
    if has_quorum "$cluster"; then
        say "This node has quorum: the cluster is working.${off:+ Start the nodes that are off:$off.}"
        return 0
    elif [ -n "$unknown" ] && [ -z "$quorate" ] && { [ ! -e /etc/corosync/corosync.conf ] || ! is_intact "$database"; }; then
        say "The SSH login failed, so the cluster may be working on$unknown. Run there: pvecm status" \
            "Only if no node has /etc/pve any more: power off$unknown, and run this again. Otherwise do not restore a copy." ''
        if [ -e /etc/corosync/corosync.conf ]; then advise_new_database; else advise_rejoin; fi
    elif [ ! -e /etc/corosync/corosync.conf ] && [ -z "$quorate" ]; then
        say 'This machine is in no cluster. If it replaces a dead node, it needs a copy of /etc/pve: sh dead_cluster.sh restore'
    elif [ ! -e /etc/corosync/corosync.conf ]; then
        say "The cluster is working on$quorate, with a complete /etc/pve."
        advise_rejoin
    elif [ -n "$quorate" ]; then
        advise_on_isolation
    elif ! is_intact "$database"; then
        say "$database is missing or damaged. Restore a copy: sh dead_cluster.sh restore"
    elif advise_on_stopped_services "$here" $on; then
        [ -z "$off" ] || say "Also start the nodes that are off:$off."
    elif [ -n "$off" ]; then
        say "First start the nodes that are off:$off. Once enough are up, the cluster recovers automatically, and nothing is lost." \
            'Only if they cannot be started today, and you have verified that they are powered off:' "  sh dead_cluster.sh quorum$off"
        advise_on_reinstalled_nodes
    else
        say 'All nodes are up, but cannot reach each other. Repair the network between them (corosync-cfgtool -s), then run on each:' \
            '  systemctl restart corosync'
        advise_on_reinstalled_nodes
    fi
    return 1
}
