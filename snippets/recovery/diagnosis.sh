# --- Diagnosis of a cluster
{!# $nodes has NODE=ADDRESS,... for each described node, and $here is this one. $database is pmxcfs's config.db. #!}

# answers ADDRESS: returns whether a machine responds to ping or SSH. A firewall rarely drops both.
answers() {
    ping -c 1 -W 2 "$1" >/dev/null 2>&1 || ssh-keyscan -T 3 "$1" 2>/dev/null | grep -q .
}

# get_node_state NODE=ADDRESS,...: prints "quorum", "on" or "off". A node is on if any of its addresses responds.
get_node_state() {
    for address in $(say "${1#*=}" | tr , ' '); do
        answers "$address" || continue
        # From pve-cluster 8.0.6 on Proxmox VE keeps the host keys there.
        known=/etc/pve/nodes/${1%%=*}/ssh_known_hosts
        [ -r "$known" ] || known=/root/.ssh/known_hosts
        view=$(ssh -n -o BatchMode=yes -o ConnectTimeout=5 -o "HostKeyAlias=${1%%=*}" -o "UserKnownHostsFile=$known" \
            "root@$address" cat /etc/pve/.members 2>/dev/null | parse_members)
        if is_quorate_view "$view"; then say quorum; else say on; fi
        return 0
    done
    say off
}

# survey_nodes: sorts the other nodes by state into $off, $on and $quorate.
survey_nodes() {
    off='' on='' quorate=''
    for node in $nodes; do
        name=${node%%=*}
        [ "$name" != "$here" ] || continue
        case $(get_node_state "$node") in
            quorum) quorate="$quorate $name" ;;
            on) on="$on $name" ;;
            *) off="$off $name" ;;
        esac
    done
}

diagnose() {
    survey_nodes
    say "Node $here, cluster $cluster" "  up, with quorum:   ${quorate:- no other node}" "  up, no quorum:     ${on:- no other node}" \
        "  off or unreachable:${off:- none}" "  votes:              $(get_votes total) of $(get_votes expected); needed: $(get_votes quorum)" \
        "  last local copy:    $(list_copies | tail -n 1 | grep . || say none)" ''
    if has_quorum "$cluster"; then
        say "This node has quorum: the cluster is working.${off:+ Start the nodes that are off:$off.}"
        return 0
    elif [ ! -e /etc/corosync/corosync.conf ] && [ -z "$quorate" ]; then
        say 'This machine is in no cluster. If it replaces a dead node, it needs a copy of /etc/pve: sh dead_cluster.sh restore'
    elif [ ! -e /etc/corosync/corosync.conf ]; then
        say "The cluster is working on$quorate, with a complete /etc/pve. This machine is not a member. Remove the old node" \
            "of this name, then join with this node's script. For the steps: pvegen diff --replaced $here --runbook DIR"
    elif [ -n "$quorate" ]; then
        say "The cluster is working on$quorate, but this node is cut off. Repair its network (corosync-cfgtool -s), then run here:" \
            '  systemctl restart corosync pve-cluster' "Never force quorum on this node: its guests may already be running on$quorate."
        is_intact "$database" ||
            say "This node's /etc/pve database is damaged. To fetch a new one from the other nodes:" \
                "  systemctl stop pve-cluster; mv $database* /root/; systemctl start pve-cluster"
    elif ! is_intact "$database"; then
        say "$database is missing or damaged. Restore a copy: sh dead_cluster.sh restore"
    elif ! systemctl is-active corosync pve-cluster >/dev/null 2>&1; then
        say 'The cluster services are not running. Start them, and see why they stopped:' '  systemctl start corosync pve-cluster; journalctl -b -u corosync -u pve-cluster'
    elif [ -n "$off" ]; then
        say "First start the nodes that are off:$off. Once enough are up, the cluster recovers automatically, and nothing is lost." \
            'Only if they cannot be started today, and you have verified that they are powered off:' "  sh dead_cluster.sh quorum$off"
    else
        say 'All nodes are up, but cannot reach each other. Repair the network between them (corosync-cfgtool -s), then run on each:' \
            '  systemctl restart corosync'
    fi
    return 1
}
