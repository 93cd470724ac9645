# The step "out NODE" removes a node that is off from the cluster. list_blockers_out prints what must be done first, and
# do_out acts. $host is this node, and $number this step. $anyway is set if the administrator overrides the blockers.

is_done_out() {
    has_left "$1"
}

list_blockers_out() {
    [ "$host" != "$1" ] || echo "$1 cannot remove itself. Run this step on another node."
    others=$(list_offline_nodes "$1")
    if has_quorum; then
        if [ -n "$others" ] && [ -z "$anyway" ]; then
            echo "Also offline: ${others% }. Start them first. If they cannot be started: sh $0 $number anyway"
        fi
    elif [ -n "$others" ]; then
        explain_missing_quorum "$1"
    fi
    option_advice=$(explain_quorum_conflicts remove "$1")
    if [ -n "$option_advice" ]; then
        has_quorum || [ -n "$others" ] || echo "The edit below needs quorum. On $host: pvecm expected 1; sleep 3"
        printf '%s\n' "$option_advice"
    fi
    if [ -z "$anyway" ] && [ -n "$(list_guest_configs "$1")" ]; then
        echo "$1 is offline, and still has these guests: $(list_guest_configs "$1" | sed 's#.*/##; s/.conf//' | tr '\n' ' ')"
        echo "If possible, start it and migrate them first. If it is permanently dead: sh $0 $number anyway"
        echo "That also applies if $1 is reinstalled. The next step keeps the configurations of its guests."
    fi
}

do_out() {
    # In a two-node cluster, the remaining node has no quorum.
    has_quorum || { run pvecm expected 1 && wait_for 30 pvecm_sees_quorum; } || return
    if ! is_conf_unlocked; then
        echo 'Waiting up to two minutes for the lock on corosync.conf to expire ...'
        wait_for 150 is_conf_unlocked
    fi
    if lacks_other_votes "$1" && lowered_votes=$(find_lowered_votes); then
        keep_lowered_votes "$lowered_votes" delete_member "$1"
    else
        delete_member "$1"
    fi
}

# lacks_other_votes NODE: succeeds if votes may still be missing after the node has been removed.
lacks_other_votes() {
    [ -n "$(list_offline_nodes "$1")" ] || has_qdevice
}

# delete_member NODE: returns when corosync has reloaded its configuration.
delete_member() {
    # "Could not kill node" is expected, because the node is powered off. Only the resulting member list is checked.
    run pvecm delnode "$1"
    wait_for 10 is_done_out "$1" && wait_for 30 has_corosync_dropped "$1"
}

has_corosync_dropped() {
    ! list_member_nodes | grep -q -x -F -e "$1"
}

# is_conf_unlocked: pvecm cannot release its lock if its change has cost the quorum, and its next call waits only ten
# seconds. The time 0 asks pmxcfs to drop a lock that is two minutes old (cfs_lock in PVE::Cluster).
is_conf_unlocked() {
    conf_lock=/etc/pve/priv/lock/file-corosync_conf
    touch -c -d @0 "$conf_lock" 2>/dev/null
    [ ! -d "$conf_lock" ]
}
