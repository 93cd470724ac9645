# --- Cluster membership, and pmxcfs, the file system of /etc/pve. $cluster and $other_nodes are as described;
# $member_cluster and $member_nodes are what corosync.conf has now.

# pmxcfs_is_up: returns whether /etc/pve is mounted.
pmxcfs_is_up() {
    [ -L /etc/pve/local ]
}

# expect_pmxcfs: tests that /etc/pve is mounted on a single node. The last member of a cluster also needs quorum.
expect_pmxcfs() {
    expect {{ check("cluster.pmxcfs") }} "$limit_unit" {{ m("unit.run_failed_do", unit="pve-cluster") }} pmxcfs_is_up
    if ! is_member || [ "$member_nodes" != "$node" ]; then return 0; fi
    expect {{ check("cluster.own_quorum") }} "$limit_quorum" {{ m("cluster.own_quorum_do") }} has_quorum
}

# need_bare_mountpoint: requires that /etc/pve is empty while it is unmounted. pmxcfs does not mount over existing
# files.
need_bare_mountpoint() {
    strays=$(pmxcfs_is_up || ls -A /etc/pve 2>/dev/null)
    need {{ check("cluster.bare", found=v("${strays:-none}")) }} {{ m("cluster.bare_do") }} test -z "$strays"
}

# need_database_log: requires that pmxcfs does not write to a deleted write-ahead log, which loses its changes. Opening
# config.db with SQLite while pmxcfs runs deletes the log, and the scripts of an earlier release did that.
need_database_log() {
    pmxcfs_pid=''
    read -r pmxcfs_pid 2>/dev/null </run/pve-cluster.pid
    if [ -z "$pmxcfs_pid" ]; then return 0; fi
    need {{ check("cluster.log") }} {{ m("cluster.log_do") }}' '{{ m("cluster.log_todo") }} \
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
        report_other_cluster {{ m("cluster.other_do", node=v("$node")) }}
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
    if is_word "$node" "$member_nodes"; then reset_advice={{ m("cluster.listed_do") }}; fi
    need_failed {{ fault("cluster.other", other=v("${member_cluster:--}"), nodes=v("${member_nodes:--}"), node=v("$node"), cluster=v("$cluster")) }} "$1 $reset_advice"
}

{!# stays_older returns whether a newer script has been applied to this node, and remains the valid one. #!}
# refuse_other_members: fails a requirement of a single node's script. It may be from before the others joined.
refuse_other_members() {
    if [ "$call" != verify ] && stays_older; then
        grown_cluster_text={{ m("cluster.grown", nodes=v("$member_nodes")) }}
        need_failed {{ fault("need.newest", found=v("$grown_cluster_text")) }} {{ m("need.newest_do", state=v("$state_dir"), again=v("$again"), part=v("$repeated_options")) }}
    else
        need_failed {{ fault("cluster.more_members", node=v("$node"), nodes=v("$member_nodes")) }} {{ m("cluster.more_members_do") }}
    fi
}

# need_member_address PRESENT DESCRIBED: requires that this member keeps its address.
need_member_address() {
    if is_old_hosts_address "$1" "$2"; then
        need_failed {{ fault("cluster.old_address", address=v("$1")) }} \
            {{ m("cluster.old_address_do", node=v("$node"), wanted=v("$2")) }}
        return 0
    fi
    need {{ check("cluster.address", cluster=v("$cluster"), address=v("$1")) }} {{ m("cluster.address_do", wanted=v("$2")) }} \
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
removed_do={{ m("cluster.removed_do", node=v("$node")) }}
