# --- The cluster, the node's certificate and its web interface

# pmxcfs_is_up: tells whether /etc/pve is mounted.
pmxcfs_is_up() {
    [ -L /etc/pve/local ]
}

# need_bare_mountpoint: nothing was written to /etc/pve while pmxcfs was down. It would not replace that.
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

# look_member: sets $member_cluster and $member_nodes, by pmxcfs or, while that is down, by corosync's own copy.
look_member() {
    member_file=/etc/pve/corosync.conf
    if [ -e /etc/corosync/authkey ] && ! pmxcfs_is_up; then member_file=/etc/corosync/corosync.conf; fi
    member_cluster='' member_nodes=''
    if [ ! -f "$member_file" ]; then return 0; fi
    while read -r member_key member_value; do
        case $member_key in
            cluster_name:) member_cluster=$member_value ;;
            name:) member_nodes="${member_nodes:+$member_nodes }$member_value" ;;
        esac
    done <"$member_file"
}

# is_member: tells whether this node is in a cluster.
is_member() {
    look_member
    [ -n "$member_cluster" ]
}

# need_own_cluster [ADDRESS]: a node in a cluster is in this one, by its name and address.
need_own_cluster() {
    look_member
    if [ "$phase" = want ] || [ ! -e "$member_file" ]; then
        return 0
    elif [ "$member_cluster" = "$cluster" ] && is_word "$node" "$member_nodes" &&
        { [ -n "$other_nodes" ] || [ "$member_nodes" = "$node" ]; }; then
        known_as=$(members | sed -n "s/.*\"$node\":{[^}]*\"ip\":\"\([^\"]*\)\".*/\1/p")
        known_as=${known_as:-${1:-}}
        need {{ check("cluster.address", cluster=v("$cluster"), address=v("$known_as")) }} {{ m("cluster.address_do", wanted=v("${1:-}")) }} \
            test "${1:-$known_as}" = "$known_as"
    else
        need_failed {{ fault("cluster.other", other=v("${member_cluster:--}"), nodes=v("${member_nodes:--}"), node=v("$node"), cluster=v("$cluster")) }} {{ m("cluster.other_do", node=v("$node")) }}" $removed_do"
    fi
}

# What to do on a node that was removed from its cluster.
removed_do={{ m("cluster.removed_do", node=v("$node")) }}

# members: prints what pmxcfs says of the cluster, on one line.
members() {
    tr -d ' \t\n' 2>/dev/null </etc/pve/.members
}
