# The action "stop". It records each change as a note, a line in the file $lock, so that "start" can revert it.
# ANSWERS and assessments are the nodes' lines "guest TOOL ID" (it is running), "warning TEXT", "obstacle TEXT"
# and "paths ...".
{!# $here is this node. $stop_node is the value of --node, or empty with --all. "add_notes KEY LINES" gets '' for
    notes without a key; "format 2" is always the first note. The file $stop_unfinished exists until the systemd
    unit $stop_unit has done its work. print_marker reports progress to pvegen on the workstation, which sets
    PVEGEN_MARKERS. #!}

run_stop() {
    watch_pmxcfs
    require_no_update
    require_answers
    if [ -n "$stop_node" ]; then
        stop_this_node
    else
        stop_cluster
    fi
}

# take_stop_lock NODES: begins or continues the notes of a stop. They are those of take_update_lock, and:
#   node NAME    "start" waits for this node
#   osd ID       "start" has to unset the noout flag of this OSD
#   released     all guests were off and all watchdogs released, so the rest needs no quorum
take_stop_lock() {
    mkdir -p "$lock_dir" 2>/dev/null || refuse '/etc/pve is not writable. See: pvecm status'
    if ! has_note 'format 2'; then
        add_notes format 2
        if [ -n "$(list_updating_nodes)" ] || [ "$(get_stopped_node | wc -l)" -gt 1 ]; then
            rm "$lock"
            refuse 'an update or another stop has begun in the meantime.'
        fi
    fi
    add_notes node "$1"
}

# save_script: this script may be on a medium or in a temporary folder, which "start" would not find after the boot.
save_script() {
    cmp -s "$0" "$saved_script" && return 0
    if [ -s "$saved_script" ] && ! is_update_script "$saved_script"; then
        say "pvegen did not write $saved_script, so that file is kept as $saved_script.save."
        mv --backup=numbered "$saved_script" "$saved_script.save" || refuse "cannot rename $saved_script."
    fi
    { cp "$0" "$saved_script.new" && mv "$saved_script.new" "$saved_script"; } || refuse "cannot write $saved_script."
}

# fail_to_stop CAUSE
fail_to_stop() {
    repeat_command='sh update.sh stop --all'
    [ -z "$stop_node" ] || repeat_command="sh update.sh stop --node $stop_node"
    fail "$1" "Fix that, then run: $repeat_command" 'To cancel the stop: sh update.sh start'
}

# require_stopped_guests ANSWERS: a node that powers off would force its guests off.
require_stopped_guests() {
    unknown_states=$(say "$1" | select_value obstacle)
    [ -z "$unknown_states" ] || fail_to_stop "$unknown_states"
    running_names=$(say "$1" | select_value guest | format_guests)
    [ -z "$running_names" ] || fail_to_stop "No node was powered off, because these guests are running: $running_names"
}

wait_for_watchdogs() {
    wait_for 300 'all nodes to release their watchdogs' are_watchdogs_released ||
        fail_to_stop 'No node was powered off, because a watchdog is still active. See: ha-manager status'
}

# power_off_this_node: reports success first, because the shutdown may end this script at once.
power_off_this_node() {
    say_as routine "Powering off $here."
    print_marker 'done' stop
    sleep 5 # tail may read the log of the unit only once a second
    run systemctl poweroff || fail_to_stop "$here could not be powered off."
}

# --- One node

stop_this_node() {
    [ "$stop_node" = "$here" ] || refuse "this node is $here. Run this command on $stop_node."
    lock=$lock_dir/$here.stop
    [ "$(list_stops)" = "$here" ] || require_no_stop
    is_quorate || refuse 'the cluster has no quorum. See: pvecm status'
    announce_step "$here" 'checking guests, tasks and boot files'
    assessment=$(answer_assessment)
    require_no_obstacles "$assessment"
    require_ceph_ok_to_stop
    accept_failed_queries # a Ceph that is down prevents no stop
    stop_plan=''
    if ! is_ha_suspended; then
        announce_step "$here" 'planning the migrations'
        require_working_ha
        require_memory_reports
        stop_plan=$(plan_guests)
    elif [ -n "$(list_running_guests)" ]; then
        refuse 'guests have started since HA was suspended. Run first: sh update.sh start'
    fi
    require_answers
    confirm_node_stop "$stop_plan" "$assessment"
    save_script
    take_stop_lock "$here"
    add_notes paths "$(say "$assessment" | select_value paths)"
    add_notes '' "$(list_running_guests | filter_guests was_started_normally)"
    # A card that is added or removed can change the names of the others.
    pin_nic_names
{% if not by_rpm %}
    add_link_files_to_initramfs
{% endif %}
    is_ha_suspended || move_guests_away "$stop_plan"
    require_stopped_guests "$(answer_running)"
    report_noted_guests get_evacuated_state
    # The migrations may have taken hours.
    ceph_refusal=$(require_ceph_ok_to_stop 2>&1) || fail_to_stop "${ceph_refusal##*Nothing was changed: }"
    set_noout_of_node
    accept_failed_queries # as above
    prevent_fencing
    if lacks_answers; then fail_to_stop "$here was not powered off, because a query has failed."; fi
    power_off_this_node
}

# set_noout_of_node: the global flag would also keep Ceph from repairing the failures of other nodes.
set_noout_of_node() {
    has_ceph || return 0
    own_osds=$(list_host_osds "$here" | grep .) || return 0
    flagged_osds=$(list_noout_osds) || fail_to_stop 'Could not read the noout flags. See: ceph -s'
    unflagged_osds=$(say "$own_osds" | grep -v -x -F -e "$flagged_osds") || return 0
    add_notes osd "$unflagged_osds"
    # shellcheck disable=SC2086 # one argument for each OSD
    run call_ceph osd set-group noout $unflagged_osds || fail_to_stop 'Could not set the noout flag. See: ceph -s'
}

prevent_fencing() {
    if may_lose_quorum && { has_ha || ! are_watchdogs_released; }; then
        suspend_ha || fail_to_stop 'Could not stop the HA services.'
        wait_for_watchdogs
    elif is_ha_active && ! is_in_maintenance; then
        # HA would recover even the stopped guests, unless they are frozen (shutdown_request in PVE::HA::LRM).
        note_ha_service "$here" pve-ha-lrm
        run systemctl stop pve-ha-lrm || fail_to_stop 'Could not stop pve-ha-lrm.'
    fi
}

# --- The whole cluster

# stop_cluster: asks, and leaves the work to a systemd unit, because a guest may be the router of this login.
stop_cluster() {
    lock=$lock_dir/all_nodes.stop
    if ! systemctl is-active -q "$stop_unit"; then
        is_quorate || has_note released || refuse 'the cluster has no quorum. See: pvecm status'
        require_no_shutdown
        assessment=$(ask_nodes assessment 'checking guests, tasks and boot files')
        require_no_obstacles "$assessment"
        confirm_cluster_stop "$assessment"
        require_no_shutdown
        save_script
        if is_quorate; then
            take_stop_lock "$(list_nodes online)"
            add_notes paths "$(say "$assessment" | select_value paths)"
        fi
        create_log "$stop_log"
        : >"$stop_unfinished"
        run systemd-run -q --collect --unit="$stop_unit" --setenv=PVEGEN_MARKERS="${PVEGEN_MARKERS:-}" \
            /bin/sh "$saved_script" shutdown || exit 1
    fi
    print_marker 'done' detach
    say_as routine "Ctrl+C ends only this output. To interrupt the stop: systemctl stop $stop_unit"
    follow_unit "$stop_unit" "$stop_log"
    [ ! -e "$stop_unfinished" ] || fail "The stop is unfinished. Its log on $here: $stop_log"
}

# shut_down_cluster: runs in the unit. Every step can be repeated.
shut_down_cluster() {
    lock=$lock_dir/all_nodes.stop
    [ -e "$lock" ] && [ -e "$stop_unfinished" ] || refuse 'run this instead: sh update.sh stop --all'
    exec >>"$stop_log" 2>&1
    if is_quorate; then
        shut_down_all_guests
        set_noout || say 'Warning: could not set the noout flag. Ceph may move data if some nodes return late.'
    fi
    if is_clustered && ! is_ha_disarmed; then
        stop_ha_services || fail_to_stop 'Could not stop the HA services.'
    fi
    ! is_clustered || wait_for_watchdogs
    require_stopped_guests "$(ask_nodes running)"
    unmount_cephfs
    add_notes '' released
    other_nodes=$(list_nodes online | grep -v -x -F -e "$here")
    monitor_nodes=$(has_ceph && list_ceph_monitors | cut -d ' ' -f 1)
    power_off_nodes "$(say "$other_nodes" | grep -v -x -F -e "$monitor_nodes")"
    power_off_nodes "$(say "$other_nodes" | grep -x -F -e "$monitor_nodes")"
    rm "$stop_unfinished"
    (power_off_this_node) || : >"$stop_unfinished"
}

shut_down_all_guests() {
    # In this mode HA guests count as ordinary ones (vm_is_ha_managed in PVE::HA::Config), so none is forced off.
    if has_ha && can_disarm_ha && ! has_note 'changed ha-services'; then
        disarm_ha ignore
    fi
    cluster_guests=$(ask_nodes running)
    # The order is not safe without the guests of every node.
    require_stopped_guests "$(say "$cluster_guests" | grep '^obstacle ')"
    cluster_guests=$(say "$cluster_guests" | select_value guest)
    add_notes '' "$(say "$cluster_guests" | filter_guests was_started_normally)"
    shut_down_in_order "$cluster_guests" || fail_to_stop 'No node was powered off.'
    print_marker 'done' guests
}

# unmount_cephfs: that would hang once the monitors are off. pvestatd would mount it again.
unmount_cephfs() {
    has_ceph && read_storages | grep -q '^[^ ]* cephfs ' || return 0
    add_notes changed pvestatd
    for mounting_node in $(list_nodes online); do
        run on_node "$mounting_node" systemctl stop pvestatd
        run on_node "$mounting_node" timeout -k 5 60 umount -a -t ceph,fuse.ceph-fuse ||
            say "Warning: CephFS is still mounted on $mounting_node, which delays its shutdown."
    done
}

# power_off_nodes NODES: returns when they have left the cluster. A shutdown may end the login that has requested it.
power_off_nodes() {
    for leaving_node in $1; do
        run on_node "$leaving_node" systemctl poweroff
    done
    wait_for 900 "$(say "$1" | join_lines ', ') to shut down" are_nodes_offline "$1" ||
        fail_to_stop "These nodes are still running: $(list_nodes online | join_lines ', ')"
}
