# --- ifupdown only: the commands of a network change, for a plan

# plan_network_commands: prints the commands of change_network.
plan_network_commands() {
    if [ -n "${is_classic:-}" ]; then plan_classic_commands; else plan_reload_commands; fi
    for hotplug_name in $(query_interfaces hotplug); do
        if [ -n "${is_classic:-}" ] || is_word "$hotplug_name" "$network_interfaces"; then
            print_plan_command may-run "${network_ifup:-ifup}" "$hotplug_name"
        fi
    done
}

# plan_reload_commands: prints the commands of change_by_reload.
plan_reload_commands() {
    present_state=$(print_restorable_state)
    for planned_interface in $network_interfaces; do
        if can_stay "$planned_interface" "$network_state" "$present_state"; then continue; fi
        case $present_state in *" $planned_interface up"*) set -- up ;; *) set -- down ;; esac
        plan_clear_interface "$planned_interface" "$1"
        if command -v resolvconf >/dev/null; then print_plan_command run resolvconf -d "$planned_interface.inet"; fi
    done
    set --
    for excluded_name in $(interfaces_of_others); do set -- "$@" -X "^$excluded_name\\Z"; done
    print_plan_command run ifreload -a "$@"
}

