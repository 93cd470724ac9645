# The step "no_osds NODE JOINING-NODE..." purges the OSDs of a node that has left for good. It waits for the nodes that
# join in this change, because their OSDs may have the only other copies. "anyway" accepts a loss of data.

is_done_no_osds() {
    [ -e /etc/pve/ceph.conf ] || return 0
    read_ceph_status || return 1
    purged_osds=$(format_osd_names "$1")
    result_details=${purged_osds:+: $purged_osds}
    ! list_host_osds "$1" >/dev/null
}

list_blockers_no_osds() {
    if ! read_ceph_status; then
        explain_silent_ceph
        return
    fi
    # A node that was drained has left only its empty entry in the CRUSH map.
    [ -n "$(list_host_osds "$1")" ] || return 0
    running_osds=$(list_osd_tree '' | awk -v node="$1" '$2 "" == node && $4 == "up" { printf " osd.%s", $1 }')
    pending_joins=$(shift; for joining_node do is_member "$joining_node" || printf ' %s' "$joining_node"; done)
    if [ -n "$pending_joins" ]; then
        echo "These nodes must join before any OSD is purged:$pending_joins. Run pvegen apply, and then this step."
    elif [ -n "$running_osds" ]; then
        explain_running_daemons "$1" "$running_osds"
    elif ! printf '%s\n' "$ceph_status" | grep -q -x -e 'manager true'; then
        # Ceph keeps showing the last manager's report, and a purge would wait silently for the next manager.
        echo 'Ceph has no active manager, so the state of its data is unknown.'
        echo 'Start a manager, or create one on a member with Ceph: pveceph mgr create'
    elif [ -z "$anyway" ] && has_unavailable_data; then
        echo "Some Ceph data is unavailable, and may exist only on the OSDs of $1. See: ceph health detail"
        echo "Start the other OSDs that are down. Otherwise move the disks of $1 to a member, and add them to its ceph_disks."
        echo "If these disks are lost, and you accept the data loss: sh $0 $number anyway"
    fi
}

# has_unavailable_data: PG_AVAILABILITY is raised only after a minute, and unfound objects leave their groups active.
has_unavailable_data() {
    printf '%s\n' "$ceph_status" | grep -q -E -e '^(pgs inactive|check PG_AVAILABILITY|check OBJECT_UNFOUND) '
}

do_no_osds() {
    if find_ceph_shortage "$1"; then
        echo "These Ceph pools lack copies, and verify fails, until another node has OSDs: $short_pools"
    fi
    for purged_id in $(list_host_osds "$1"); do
        run ceph osd purge "$purged_id" --yes-i-really-mean-it || return
    done
    run ceph osd crush remove "$1"
}
