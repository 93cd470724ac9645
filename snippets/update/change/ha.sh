# Changes to HA. Each is first recorded as a note in the lock file, such as "changed disarm", and only noted changes are
# reverted. The CRM is the cluster's HA manager, and the LRM its agent on each node. TOOL is qm or pct.
{!# $here is this node. "has_changed WHAT" is like has_note, but is also true for a lock file of pvegen 0.3.0, which
    recorded no changes. A disarmed HA releases its watchdogs, so that no node is fenced. #!}

# enter_maintenance: HA migrates its guests away, and places no others here. The mode survives a reboot.
enter_maintenance() {
    is_in_maintenance && return 0
    add_notes changed maintenance
    run ha-manager crm-command node-maintenance enable "$here" || exit 1
    wait_for 300 'HA to put this node into maintenance mode' is_in_maintenance || fail_on_silent_ha
}

# leave_maintenance: HA returns its guests. A maintenance mode that the administrator has enabled is kept.
leave_maintenance() {
    if has_note 'changed maintenance' || { has_changed maintenance && can_use_maintenance; }; then
        run ha-manager crm-command node-maintenance disable "$here" || exit 1
        is_ha_active || return 0
        wait_for 300 'HA to end the maintenance mode' is_online_for_ha || fail_on_silent_ha
    fi
}

# request_ha_migration TOOL ID TARGET: queues a migration, even to a node that the guest's rule does not prefer. The
# request cannot wait for the maintenance mode, because HA then selects a target at once.
request_ha_migration() {
    if is_blocked_by_failback "$@"; then
        add_notes failback "$(format_ha_id "$1" "$2")"
        run ha-manager set "$(format_ha_id "$1" "$2")" --failback 0 || return 1
    fi
    request_migration "$here" "$@"
}

# restore_failback: reverts request_ha_migration. This must precede verify, because the option may be described.
restore_failback() {
    for failback_service in $(list_notes failback); do
        if ! has_failback "${failback_service#*:}"; then
            run ha-manager set "$failback_service" --failback 1 || exit 1
        fi
    done
}

# suspend_ha: keeps the watchdog from resetting the other nodes when they lose quorum (lost_agent_lock in PVE::HA::LRM).
suspend_ha() {
    if [ -n "$(get_disarm_mode)" ] || { has_ha && can_disarm_ha; }; then
        disarm_ha freeze
    fi
    is_ha_disarmed || stop_ha_services
}

# disarm_ha freeze|ignore: if HA is already disarmed, it keeps its mode. If an online node has no running LRM, the mode
# takes effect, but the manager keeps its watchdog (handle_disarm in PVE::HA::Manager). The caller must then stop HA.
disarm_ha() {
    if [ -z "$(get_disarm_mode)" ]; then
        add_notes changed disarm
        run ha-manager crm-command disarm-ha "$1" || exit 1
    fi
    if is_ha_disarmed || [ "$(list_lrm_nodes)" = "$(list_nodes online)" ]; then
        wait_for 300 'HA to release its watchdogs' is_ha_disarmed || fail_on_silent_ha
    elif [ -n "$(list_lrm_nodes)" ]; then
        wait_for 300 'HA to read its commands' has_disarm_mode || fail_on_silent_ha
        # An LRM reads the mode when its next round begins (work in PVE::HA::LRM).
        wait_for 300 'HA' has_new_ha_status "$(get_ha_status /timestamp)" || fail_on_silent_ha
        wait_for 300 'HA to finish its tasks' are_lrms_idle "$(list_lrm_nodes)" || fail_on_silent_ha
    fi
}

stop_ha_services() {
    # Without quorum this is a repeated stop, whose notes are complete and read-only.
    if is_quorate; then
        note_running_ha_services || return 1
    fi
    # The LRMs need a running CRM to freeze their guests.
    run_on_all_nodes systemctl stop pve-ha-lrm && run_on_all_nodes systemctl stop pve-ha-crm
}

# note_running_ha_services: fails if a node does not answer by SSH.
note_running_ha_services() (
    for ha_node in $(list_nodes online); do
        for ha_unit in pve-ha-crm pve-ha-lrm; do
            on_node "$ha_node" systemctl is-active -q "$ha_unit" </dev/null
            case $? in
                0) note_ha_service "$ha_node" "$ha_unit" ;;
                255) exit 1 ;;
                *) ;;
            esac
        done
    done
)

# note_ha_service NODE UNIT
note_ha_service() {
    add_notes service "$1 $2"
    add_notes changed ha-services
}

# start_ha_services: starts those that this script has stopped.
start_ha_services() (
    has_note 'changed ha-services' || { has_ha && has_changed ha-services; } || exit 0
    for ha_node in $(list_nodes online); do
        for ha_unit in pve-ha-crm pve-ha-lrm; do
            if should_start_ha_service "$ha_node" "$ha_unit"; then
                run on_node "$ha_node" systemctl start "$ha_unit" || exit 1
            fi
        done
    done
)

# resume_ha: reverts suspend_ha.
resume_ha() {
    start_ha_services || exit 1
    if has_note 'changed disarm'; then
        run ha-manager crm-command arm-ha || exit 1
    fi
}
