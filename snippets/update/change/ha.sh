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
    else
        stop_ha_services
    fi
}

# disarm_ha freeze|ignore: if HA is already disarmed, it keeps its mode.
disarm_ha() {
    if [ -z "$(get_disarm_mode)" ]; then
        add_notes changed disarm
        run ha-manager crm-command disarm-ha "$1" || exit 1
    fi
    wait_for 300 'HA to release its watchdogs' is_ha_disarmed || fail_on_silent_ha
}

stop_ha_services() {
    add_notes changed ha-services
    # The LRMs need a running CRM to freeze their guests.
    run_on_all_nodes systemctl stop pve-ha-lrm && run_on_all_nodes systemctl stop pve-ha-crm
}

start_ha_services() {
    if has_note 'changed ha-services' || { has_ha && has_changed ha-services; }; then
        run_on_all_nodes systemctl start pve-ha-crm pve-ha-lrm
    fi
}

# resume_ha: reverts suspend_ha.
resume_ha() {
    start_ha_services || exit 1
    if has_note 'changed disarm'; then
        run ha-manager crm-command arm-ha || exit 1
    fi
}
