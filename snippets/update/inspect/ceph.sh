# has_ceph: "pveceph init" writes the file, but Ceph exists only once it names a monitor.
has_ceph() {
    grep -q -s -E '^[[:space:]]*(mon[ _]host|\[mon\.)' /etc/pve/ceph.conf
}

# call_ceph ARGUMENT...: a member without monitor or OSD has no /etc/ceph/ceph.conf, so the cluster's file is named.
call_ceph() {
    timeout 60 ceph -c /etc/pve/ceph.conf "$@" </dev/null
}

# query_ceph ARGUMENT...: prints Ceph's answer as flatten_json does.
query_ceph() {
    call_ceph "$@" --format json 2>/dev/null | flatten_json
}

# describe_ceph_problem: prints why Ceph has less than its full redundancy; nothing if it is healthy.
describe_ceph_problem() {
    has_ceph || return 0
    if ! ceph_status=$(query_ceph status); then
        say 'Ceph does not answer'
        return
    fi
    say "$ceph_status" | awk '
        $1 == "/health/status" { health = $2 }
        $1 == "/mgrmap/available" { has_manager = ($2 == "true") }
        $1 ~ /^\/health\/checks\/((MON|OSD)_DOWN|FS_DEGRADED)\/summary\/message$/ { down = substr($0, length($1) + 2) }
        $1 ~ /^\/pgmap\/pgs_by_state\/[0-9]+\/state_name$/ && ($2 !~ /active\+clean/ || $2 ~ /stale/) { unclean = $2 }
        END {
            if (health == "HEALTH_ERR") print "Ceph reports HEALTH_ERR"
            # The manager collects the states of the placement groups. Without it they are out of date.
            else if (!has_manager) print "Ceph has no active manager"
            else if (down != "") print "Ceph reports: " down
            else if (unclean != "") print "Ceph has placement groups that are " unclean
        }'
}

is_ceph_healthy() {
    [ -z "$(describe_ceph_problem)" ]
}

require_healthy_ceph() {
    # Placement groups peer for some seconds whenever the autoscaler or the balancer moves them.
    wait_for 30 'Ceph to be healthy' is_ceph_healthy && return 0
    problem=$(describe_ceph_problem)
    [ -z "$problem" ] || refuse "$problem. See: ceph -s"
}

# require_ceph_can_spare_node: refuses if guests on other nodes would lose access to their data during a reboot.
require_ceph_can_spare_node() {
    has_ceph || return 0
    require_healthy_ceph
    [ -n "$(list_other_nodes)" ] || return 0
    # The command fails for a node that has never had an OSD.
    osds=$(query_ceph osd ls-tree "$here" | select_value '/[0-9]*')
    # shellcheck disable=SC2086 # one argument for each OSD
    if [ -n "$osds" ] && ! call_ceph osd ok-to-stop $osds >/dev/null; then
        refuse "some Ceph data would be unavailable without this node. Check size and min_size: ceph osd pool ls detail"
    fi
    if query_ceph mon dump | select_value '/mons/[0-9]*/name' | grep -q -x -F -e "$here" &&
        ! call_ceph mon ok-to-stop "$here" >/dev/null; then
        refuse "the Ceph monitors would lose their quorum without this node. Add monitors: pveceph mon create"
    fi
    metadata_servers=$(query_ceph node ls | select_value "/mds/$here/[0-9]*")
    # The node that was updated before this one needs some seconds to provide its standby again.
    if [ -n "$metadata_servers" ] && ! wait_for 30 'a standby metadata server' can_stop_metadata_servers; then
        refuse "CephFS needs this node: no other node has a standby metadata server. Start one, or: pveceph mds create"
    fi
}

# can_stop_metadata_servers: returns whether other servers can take over from $metadata_servers.
can_stop_metadata_servers() {
    # shellcheck disable=SC2086 # one argument for each server
    call_ceph mds ok-to-stop $metadata_servers >/dev/null 2>&1
}

has_noout_flag() {
    query_ceph osd dump | select_value /flags | grep -q -w noout
}
