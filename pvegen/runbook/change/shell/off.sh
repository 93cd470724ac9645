# The step "off" powers off a node that leaves. list_blockers_off NODE [ADDRESS] prints what must be done first.
# $host is this node, and $number this step. $asked is empty while the steps are only listed.

# is_done_off NODE [ADDRESS]: ADDRESS is given for a node that leaves permanently, and must no longer answer.
is_done_off() {
    if is_member "$1"; then
        has_left "$1" || { ! is_up "$1" && ! is_reachable "$1"; }
    else
        [ -z "${2:-}" ] || ! does_machine_respond "$2"
    fi
}

list_blockers_off() {
    if ! is_member "$1"; then
        echo "$1 was removed from the cluster, but still answers at $2. On $1: poweroff"
    elif ! is_up "$1" && [ "$host" != "$1" ]; then
        echo "$1 is isolated from the cluster, but still running. On its console: poweroff"
    elif [ -n "$asked" ] && [ "$host" != "$1" ]; then
        echo "This is $host; step $number must be run on $1."
    else
        explain_quorum_loss "$1"
        explain_fencing "$1"
        explain_quorum_conflicts remove "$1"
    fi
}

# explain_quorum_loss NODE: prints what to do first if the cluster needs the node's vote, because others are offline.
explain_quorum_loss() {
    others=$(list_offline_nodes "$1")
    [ -n "$others" ] && has_quorum || return 0
    remaining_votes=$(($(count_votes total) - $(count_votes own)))
    needed_votes=$(count_votes quorum)
    if [ "$needed_votes" = 0 ]; then
        echo 'The votes cannot be read. See: pvecm status'
        return
    fi
    [ "$remaining_votes" -ge "$needed_votes" ] || printf '%s\n' \
        "Without $1, the cluster would lose quorum, because these nodes are offline: ${others% }" \
        "Start them first. If they are dead, remove them first, with a description that still has $1."
}

# explain_fencing NODE: prints how to suspend HA if the other of two nodes would be fenced when it loses quorum.
explain_fencing() {
    [ "$(list_members | wc -l)" -eq 2 ] && has_ha && ! is_ha_disarmed || return 0
    survivor=$(list_members | grep -v -x -e "$1")
    [ "$(get_lrm_mode "$survivor")" = restart ] || printf '%s\n' \
        "Without $1, $survivor has no quorum, and HA would reset it. Stop HA there until the next apply; guests keep running." \
        "On $survivor: systemctl stop pve-ha-lrm; systemctl stop pve-ha-crm"
}

do_off() {
    echo 'Continue on another node: sh change.sh'
    run poweroff
    exit
}
