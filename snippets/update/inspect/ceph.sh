# has_ceph: returns whether the cluster has a Ceph of its own.
has_ceph() {
    has_ceph_monitor
}

# call_ceph ARGUMENT...: a member without monitor or OSD has no /etc/ceph/ceph.conf, so the cluster's file is named.
# Its message is filtered, because Ceph quotes a key that it cannot parse.
call_ceph() {
    { call_ceph_message=$(timeout 60 ceph -c /etc/pve/ceph.conf "$@" </dev/null 2>&1 >&6 6>&-); } 6>&1
    call_ceph_status=$?
    if [ -n "$call_ceph_message" ]; then say "$call_ceph_message" | filter_messages >&2; fi
    return "$call_ceph_status"
}

# describe_ceph_problem: prints why Ceph has less than its full redundancy; nothing if it is healthy.
describe_ceph_problem() {
    has_ceph || return 0
    if ! ceph_status=$(list_ceph_status); then
        say 'Ceph does not answer'
        return
    fi
    say "$ceph_status" | awk '
        # The records: health RATING, manager true|false, check CODE MESSAGE, pgs CATEGORY COUNT STATE.
        $1 == "health" { health = $2 }
        $1 == "manager" { has_manager = ($2 == "true") }
        $1 == "check" && $2 ~ /^((MON|OSD)_DOWN|FS_DEGRADED)$/ { down = substr($0, length($1 $2) + 3) }
        $1 == "pgs" && $2 != "clean" { unclean = $4 }
        END {
            if (health == "HEALTH_ERR") print "Ceph reports HEALTH_ERR"
            # The manager collects the states of the placement groups. Without it they are out of date.
            else if (!has_manager) print "Ceph has no active manager"
            else if (down != "") print "Ceph reports: " down
            else if (unclean != "") print "Ceph has placement groups that are " unclean
        }'
}

# format_ceph_problem PROBLEM: prints it with the codes of the health checks that Ceph has raised.
format_ceph_problem() {
    ceph_codes=$(list_ceph_status | awk '$1 == "check" { print $2 }' | paste -s -d ' ' -)
    say "$1${ceph_codes:+ (health checks: $ceph_codes)}"
}

# warn_of_old_ceph_keys: explains the HEALTH_ERR that list_ceph_status counts as a warning.
warn_of_old_ceph_keys() {
    if has_ceph && [ "$(list_ceph_status | select_value keys)" = old ]; then
        say 'Warning: Ceph rates its old cephx keys as HEALTH_ERR, which does not stop the update.' \
            'When all nodes are updated, follow the Ceph manual (Upgrading and Rotating CephX Keys).' \
            'Proxmox VE 9.3 has a tool for that: /usr/share/pve-manager/migrations/pve-cephx-rotate-service-keys' \
            'Rotated client keys break kernel clients before Linux 7.0.'
    fi
}

is_ceph_healthy() {
    [ -z "$(describe_ceph_problem)" ]
}

# refuse_for_ceph PROBLEM ADVICE
refuse_for_ceph() {
    refuse "$(format_ceph_problem "$1"). $2"
}

require_healthy_ceph() {
    # Placement groups peer for some seconds whenever the autoscaler or the balancer moves them.
    wait_for 30 'Ceph to be healthy' is_ceph_healthy && return 0
    problem=$(describe_ceph_problem)
    [ -z "$problem" ] || refuse_for_ceph "$problem" 'See: ceph -s'
}

# require_ceph_can_spare_node: refuses if guests on other nodes would lose access to their data during a reboot.
require_ceph_can_spare_node() {
    has_ceph || return 0
    require_healthy_ceph
    require_ceph_ok_to_stop
}

# require_ceph_ok_to_stop: asks Ceph about each daemon of this node. A degraded Ceph can pass.
require_ceph_ok_to_stop() {
    has_ceph && [ -n "$(list_other_nodes)" ] || return 0
    # The status is 2 (ENOENT) for a node that has never had an OSD.
    osds=$(list_host_osds "$here") || [ $? -eq 2 ] || refuse_unless_ceph_is_down
    monitors=$(list_ceph_monitors) || refuse_unless_ceph_is_down
    daemons=$(list_ceph_daemons) || refuse_unless_ceph_is_down
    # shellcheck disable=SC2086 # one argument for each OSD
    if [ -n "$osds" ] && ! call_ceph osd ok-to-stop $osds >/dev/null; then
        refuse_for_ceph 'some Ceph data would be unavailable without this node' \
            'Check size and min_size: ceph osd pool ls detail'
    fi
    if say "$monitors" | cut -d ' ' -f 1 | grep -q -x -F -e "$here" &&
        ! try_query call_ceph mon ok-to-stop "$here" >/dev/null; then
        refuse_for_ceph 'the Ceph monitors would lose their quorum without this node' 'Add monitors: pveceph mon create'
    fi
    metadata_servers=$(say "$daemons" | select_value "mds $here")
    # The node that was updated before this one needs some seconds to provide its standby again.
    if [ -n "$metadata_servers" ] && ! wait_for 30 'a standby metadata server' can_stop_metadata_servers; then
        refuse_for_ceph 'CephFS needs this node: no other node has a standby metadata server' \
            'Start one, or: pveceph mds create'
    fi
}

# refuse_unless_ceph_is_down: a failed query must not skip a check. If Ceph is down, a stop cannot make it worse.
refuse_unless_ceph_is_down() {
    if list_ceph_status >/dev/null; then
        refuse 'Ceph did not list the daemons of this node. Run this command again, or see: ceph -s'
    fi
}

# can_stop_metadata_servers: returns whether other servers can take over from $metadata_servers.
can_stop_metadata_servers() {
    # shellcheck disable=SC2086 # one argument for each server
    try_query call_ceph mds ok-to-stop $metadata_servers >/dev/null
}
