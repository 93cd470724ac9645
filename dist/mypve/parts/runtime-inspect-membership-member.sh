# --- Cluster membership, and pmxcfs, the file system of /etc/pve. $cluster and $other_nodes are as described;
# $member_cluster and $member_nodes are what corosync.conf has now.

# pmxcfs_is_up: returns whether /etc/pve is mounted.
pmxcfs_is_up() {
    [ -L /etc/pve/local ]
}

# expect_pmxcfs: tests that /etc/pve is mounted on a single node. The last member of a cluster also needs quorum.
expect_pmxcfs() {
    expect --fault 'cluster.pmxcfs' '/etc/pve is not mounted' \
        '/etc/pve is mounted' "$limit_unit" 'To find the cause: systemctl status pve-cluster; journalctl -b -u pve-cluster' pmxcfs_is_up
    if ! is_member || [ "$member_nodes" != "$node" ]; then return 0; fi
    expect --fault 'cluster.own_quorum' 'this node, the only member of its cluster, has no quorum, so /etc/pve is read-only' \
        'this node, the only member of its cluster, has quorum' "$limit_quorum" 'A cluster of one still needs corosync. See: systemctl status corosync; pvecm status' has_quorum
}

# need_bare_mountpoint: requires that /etc/pve is empty while it is unmounted. pmxcfs does not mount over existing
# files.
need_bare_mountpoint() {
    strays=$(pmxcfs_is_up || ls -A /etc/pve 2>/dev/null)
    need --fault "cluster.bare|found=${strays:-none}" "the pmxcfs mount point /etc/pve is not empty; found: ${strays:-none}" \
        "the pmxcfs mount point /etc/pve is empty; found: ${strays:-none}" 'These files were written while pmxcfs was down. Move them away, and review them once it is running: mkdir -p /root/etc-pve && find /etc/pve -mindepth 1 -maxdepth 1 -exec mv {} /root/etc-pve/ '\'';'\''' test -z "$strays"
}

# need_database_log: requires that pmxcfs does not write to a deleted write-ahead log, which loses its changes. Opening
# config.db with SQLite while pmxcfs runs deletes the log, and the scripts of an earlier release did that.
need_database_log() {
    pmxcfs_pid=''
    read -r pmxcfs_pid 2>/dev/null </run/pve-cluster.pid
    if [ -z "$pmxcfs_pid" ]; then return 0; fi
    need --fault 'cluster.log' 'changes to /etc/pve are not being saved on this node'\''s disk' \
        'changes to /etc/pve are saved on this node'\''s disk' 'pmxcfs is writing to a deleted write-ahead log (config.db-wal). First make a copy: cp -r /etc/pve /root/etc-pve; then restart pmxcfs: systemctl restart pve-cluster; then copy back any missing files.'' ''In a cluster, repair one node at a time, while the others are up.' \
        test -z "$(find "/proc/$pmxcfs_pid/fd" -lname '*/config.db-wal (deleted)' 2>/dev/null)"
}

# have_all_nodes_joined: returns whether every described node is a member.
have_all_nodes_joined() {
    look_member
    for other in $other_nodes; do
        is_word "${other%%=*}" "$member_nodes" || return 1
    done
}

# look_member: sets $member_cluster and $member_nodes from /etc/pve/corosync.conf, or from corosync's local copy while
# pmxcfs is down. It also sets the variables of load_corosync_conf.
look_member() {
    member_file=/etc/pve/corosync.conf
    if [ -e /etc/corosync/authkey ] && ! pmxcfs_is_up; then member_file=/etc/corosync/corosync.conf; fi
    if [ -f "$member_file" ] && ask_once read_member_file "$member_file"; then
        parse_corosync_conf "$member_text"
    else
        parse_corosync_conf ''
    fi
    member_cluster=$corosync_cluster member_nodes=$corosync_nodes
}

# read_member_file PATH: sets $member_text. If the program for that fails, the shell reads the file itself. That is
# slow, but a member must not pass for a standalone node.
read_member_file() {
    member_text=$(remove_blanks <"$1") && return 0
    member_text=$(
        while read -r key_word colon_word value_word _ || [ -n "$key_word" ]; do
            printf '%s\n' "$key_word$colon_word$value_word"
        done <"$1"
    )
}

# is_member: returns whether this node is in a cluster.
is_member() {
    look_member
    [ -n "$member_cluster" ]
}

# need_own_cluster [ADDRESS [IPV6-ADDRESS...]]: requires that this node is in no other cluster. In the described one, it
# must have its name, and one of these addresses.
need_own_cluster() {
    look_member
    if [ "$phase" = want ] || [ ! -e "$member_file" ]; then
        return 0
    elif [ "$member_cluster" != "$cluster" ] || ! is_word "$node" "$member_nodes"; then
        report_other_cluster "Use the script that was built for that cluster. This script never removes a node; to do that, run on another member: pvecm delnode $node."
    elif [ -z "$other_nodes" ] && [ "$member_nodes" != "$node" ]; then
        refuse_other_members
    else
        # If either address is not known, it is taken to equal the other.
        known_as=$(get_member_address "$node")
        known_as=${known_as:-${1:-}}
        described_as=${1:-$known_as}
        if is_word "$known_as" "${*:-}"; then described_as=$known_as; fi
        need_member_address "$known_as" "$described_as"
    fi
}

# report_other_cluster ADVICE: fails a requirement, because corosync.conf is not that of the described cluster. A node
# that the file lists may have that cluster's only /etc/pve, so it does not get the commands that reset it.
report_other_cluster() {
    reset_advice=$removed_do
    if is_word "$node" "$member_nodes"; then reset_advice='If that cluster has already removed this node, follow "Reset a removed node" in the pvegen manual.'; fi
    need_failed --fault "cluster.other|other=${member_cluster:--}|nodes=${member_nodes:--}|node=$node|cluster=$cluster" "this node belongs to cluster ${member_cluster:--} (members: ${member_nodes:--}), but the script is for $node in cluster $cluster" "$1 $reset_advice"
}

# refuse_other_members: fails a requirement of a single node's script. It may be from before the others joined.
refuse_other_members() {
    if [ "$call" != verify ] && stays_older; then
        grown_cluster_text="the cluster of $member_nodes"
        need_failed --fault "need.newest|found=$grown_cluster_text" "This script is older than the last one applied, and would restore the earlier state of: $grown_cluster_text" "If that is intended, for example after git revert, run: sh $again apply$repeated_options --take-back; otherwise use the script that was applied last: $state_dir/newest.sh"
    else
        need_failed --fault "cluster.more_members|node=$node|nodes=$member_nodes" "only $node is described, but its cluster has the members $member_nodes" 'Describe the other members, or remove them from the cluster. pvegen apply shows the steps of the removal; without ssh access, use: pvegen diff --runbook change'
    fi
}

# need_member_address PRESENT DESCRIBED: requires that this member keeps its address.
need_member_address() {
    if is_old_hosts_address "$1" "$2"; then
        need_failed --fault "cluster.old_address|address=$1" "pve-cluster has started with an old address from /etc/hosts, which this node does not have: $1" \
            "Make sure that /etc/hosts gives $node the address $2. Then run: systemctl restart pve-cluster"
        return 0
    fi
    need --fault "cluster.address|cluster=$cluster|address=$1" "this node has the address $1 in cluster $cluster, which differs from the description" \
        "this node has the address $1 in cluster $cluster" "The description says $2. Describe the current address (IPv4: in address or hosts_address; IPv6: in address6 or addresses), or change it with the steps of change.sh. pvegen apply prints them; without SSH, run on your workstation: pvegen diff --runbook change" \
        test "$1" = "$2"
}

# is_old_hosts_address PRESENT DESCRIBED: returns whether the node has only the described address, and corosync does not
# use the other. pmxcfs resolves the node's name once, when it starts (lookup_node_ip in pmxcfs.c).
is_old_hosts_address() {
    if [ "$1" = "$2" ] || is_word "$1" "$(printf '%s' "${corosync_links:-}" | tr '\n' ' ')"; then return 1; fi
    present_addresses=$(ip -o address show | awk '{ sub("/.*", "", $4); printf "%s ", $4 }')
    is_word "$2" "$present_addresses" && ! is_word "$1" "$present_addresses"
}

# Advice for a node that has been removed from its cluster.
removed_do="If $node was removed from its cluster (the other nodes have quorum, and do not list it: pvecm nodes), or the file is only corosync's example, back up the guests, then reset this node: systemctl stop pve-cluster corosync; mv --backup=numbered /var/lib/pve-cluster/config.db* /root/; rm -f /etc/corosync/authkey /etc/corosync/corosync.conf; systemctl start pve-cluster; then run apply again to join as a new node. Never start guests here that the old cluster still has."

