# Moving guests off this node and back. A guest is "TOOL ID", where TOOL is qm or pct. The noted guests are those that
# were running here. A PLAN has a line "TOOL ID METHOD TARGETS TEXT" for each guest. The methods are migrate, shutdown,
# ha-migrate (HA selects the target), ha-request (this script does) and ha-shutdown. $off and $force are the options.
{!# An example line is "qm 100 migrate pve2,pve3 live migration to pve2". $here is this node.
    $off is "yes" with the argument "off": guests are shut down instead of migrated, or are not started again.
    $force is "yes" with the argument "force": guests that cannot migrate back or are still shutting down are
    accepted.
    While a node is in HA's maintenance mode, HA moves its own guests away from it. "filter_guests TEST" passes on
    the guests for which TEST succeeds. "fail CAUSE ADVICE..." exits. #!}

# evacuate_guests PLAN: carries out the result of plan_guests, and fails if a guest still runs on this node.
evacuate_guests() {
    move_guests_away "$1"
    remaining=$(list_running_guests | cut -d ' ' -f 1,2 | format_guests)
    [ -z "$remaining" ] || fail "These guests have not left this node: $remaining" \
        "See the errors above or in the task log. Migrate or stop them, then run: $(format_command guests)" \
        "To shut them down: $(format_command 'guests off')" "To cancel the update: $(format_command back)"
}

# move_guests_away PLAN: migrations come first where possible, because they may need a guest that is shut down.
move_guests_away() {
    carry_out_plan "$1" migrate
    staying_guests=$(say "$1" | awk '{ method = $3 } method ~ /shutdown$/' | filter_guests is_local_guest)
    # In maintenance mode HA would try forever to migrate the guests that cannot leave, so they stop before it.
    if say "$1" | grep -q '^[a-z]* [0-9]* ha-shutdown '; then
        have_guests_left "$1" migrate && shut_down_in_order "$staying_guests" || return 1
        staying_guests=''
    fi
    if [ -z "$off" ] && can_use_maintenance; then
        # There is no wait in between: HA would return a guest whose rule prefers this node.
        carry_out_plan "$1" ha-request
        enter_maintenance
    fi
    wait_for_ha
    have_guests_left "$1" 'migrate|ha-migrate|ha-request' && shut_down_in_order "$staying_guests"
}

# carry_out_plan PLAN migrate|ha-request: migrates the guests for which the plan has this method.
carry_out_plan() {
    say "$1" | awk -v method="$2" '$3 == method' | sort_for_shutdown | while read -r tool id method targets _; do
        case $method in
            migrate) migrate_to_first_target "$tool" "$id" "$targets" ;;
            *) request_ha_migration "$tool" "$id" "${targets%%,*}" ;;
        esac || continue # the caller reports what is left
    done || exit 1
}

# migrate_to_first_target TOOL ID NODE,NODE...: tries the nodes in this order.
migrate_to_first_target() {
    for target in $(say "$3" | tr , ' '); do
        if migrate_guest "$here" "$1" "$2" "$target"; then
            return
        elif [ "$(find_guest_node "$2")" != "$here" ]; then
            say "$(format_guest "$1" "$2") has moved to $target, but did not start there. See the error above."
            return
        fi
    done
    say "$(format_guest "$1" "$2") could not be migrated."
}

# migrate_guest SOURCE TOOL ID TARGET: returns when the migration has ended, with its result.
migrate_guest() {
    if is_ha_guest "$3"; then
        # For an HA guest the command only queues a request (migrate_vm in PVE::API2::Qemu and PVE::API2::LXC).
        request_migration "$@" && wait_for_ha && [ "$(find_guest_node "$3")" = "$4" ]
    else
        request_migration "$@"
    fi
}

# request_migration SOURCE TOOL ID TARGET: a container cannot move while it runs, so it is restarted.
request_migration() {
    # 180 seconds are the default timeout.
    if [ "$2" = pct ] && [ "$(get_shutdown_timeout pct "$3")" != 180 ]; then
        run on_node "$1" pct migrate "$3" "$4" --restart --timeout "$(get_shutdown_timeout pct "$3")"
    elif [ "$2" = pct ]; then
        run on_node "$1" pct migrate "$3" "$4" --restart
    elif can_migrate_conntrack "$1" && can_migrate_conntrack "$4"; then
        run on_node "$1" qm migrate "$3" "$4" --online --with-local-disks --with-conntrack-state
    else
        run on_node "$1" qm migrate "$3" "$4" --online --with-local-disks
    fi
}

# shut_down_guest TOOL ID: for an HA guest this queues a request, and sets its requested state to "stopped".
shut_down_guest() {
    guest_node=$(find_guest_node "$2")
    # A paused VM cannot be shut down (vm_shutdown in PVE::API2::Qemu).
    if is_guest_paused "$1" "$2" && was_started_normally "$1" "$2"; then
        run on_node "$guest_node" qm resume "$2"
    fi
    # "pct shutdown" refuses a container that HA has yet to start (vm_shutdown in PVE::API2::LXC::Status).
    if is_ha_evacuating "$1" "$2" || { is_ha_guest_in_maintenance "$2" && ! may_be_running "$1" "$2"; }; then
        run ha-manager set "$(format_ha_id "$1" "$2")" --state stopped
    else
        run on_node "$guest_node" "$1" shutdown "$2" --timeout "$(get_shutdown_timeout "$1" "$2")"
    fi
}

{!# Guests start in the order of their option "startup". The early guests are those that can start during the
    maintenance mode: HA does not manage them, and no HA guest has a lower order. The others are postponed.
    restore_failback enables the HA option "failback" again where this script has disabled it for a migration. #!}
# start_local_guests: starts the guests that have not left. HA guests wait for the end of the maintenance mode. That
# mode ends now if other guests come after them in the order, because the checks of "back" may need those.
start_local_guests() {
    wait_for_shutdowns
    start_in_order "$(list_early_guests)"
    if [ -z "$off" ] && has_postponed_guests; then
        restore_failback
        leave_maintenance
        start_in_order "$(list_noted_guests | filter_guests is_local_guest)"
    fi
}

# bring_guests_back: starts or migrates every guest that was running here. A migration may need a guest that has stayed.
bring_guests_back() {
    [ -n "$(list_noted_guests)" ] || return 0
    wait_for_ha
    start_in_order "$(list_noted_guests | filter_guests is_local_guest)"
    list_noted_guests | sort_for_start | while read -r returning_tool returning_id; do
        returning_from=$(find_guest_node "$returning_id")
        if [ "$returning_from" != "$here" ] && is_node_online "$returning_from"; then
            migrate_guest "$returning_from" "$returning_tool" "$returning_id" "$here"
            start_in_order "$(say "$returning_tool $returning_id" | filter_guests is_local_guest)" || continue
        fi
    done || exit 1
    if [ -z "$off" ] && ! have_ha_guests_started "$(list_noted_guests)"; then
        wait_for_ha
        wait_for_ha_start "$(list_noted_guests)"
    fi
    report_guests_elsewhere
}

# return_guests: brings the guests back, and fails if one is not back, or not running.
return_guests() {
    bring_guests_back
    unreturned=$(list_unreturned_guests | format_guests)
    if [ -n "$unreturned" ] && [ -z "$force" ]; then
        fail "These guests could not be migrated back: $unreturned" \
            "Fix the errors above, then run: $(format_command back)" \
            "To leave them where they are: $(format_command 'back force')"
    fi
    pending_shutdowns=$(describe_pending_shutdowns)
    if [ -n "$pending_shutdowns" ] && [ -z "$force" ] && [ -z "$off" ]; then
        fail "$pending_shutdowns" "When they are off, run: $(format_command back)" \
            "To finish anyway: $(format_command 'back force')"
    fi
    stopped=$(list_stopped_guests | format_guests)
    if [ -n "$stopped" ] && [ -z "$off" ]; then
        fail "These guests are not running: $stopped" "Start them, then run: $(format_command back)" \
            "To leave them stopped: $(format_command 'back off')"
    fi
}
