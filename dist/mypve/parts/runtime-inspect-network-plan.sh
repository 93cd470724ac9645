# --- Network change: its description in a plan
# The functions print the plan's lines, "KEYWORD TEXT", and change nothing. They read:
#   $activate            when the change takes effect: "now" or "reboot"
#   $network_interfaces  the described interfaces; $network_bridges are the bridges among them
#   $network_state       the described network, as "ip" commands; $change_difference has those that are not in effect
#   $network_differs     has the word "network" if a network file differs

# describe_switch_over: describes the network change. Only its desired state binds apply to the plan: the commands and
# the missing state depend on the running network, which can change with a reboot.
describe_switch_over() {
    printf '%s\n' 'network interfaces' "activate $activate"
    printf '%s\n' "$network_state" | sed 's/^/state /'
    # The remaining lines are only for the reviewer, so the comparison with a plan does not need them.
    if is_following_plan; then return 0; fi
    # If the files differ, their diffs are the reason for the change.
    if ! is_word network "$network_differs"; then printf '%s\n' "$change_difference" | sed -n 's/^./info missing now: &/p'; fi
    if [ "$activate" = reboot ]; then return 0; fi
    # The test of the new network requires these addresses. It requires no lease, which may change.
    for kept_address in $(list_future_addresses "$(print_restorable_state | grep -v -e ' valid_lft ')"); do
        echo "mark keeps-address ${kept_address%/*}"
    done
    # Other interfaces' routes to the same networks are added again last, so that they keep their lower priority.
    print_shadowed_routes "$network_interfaces" | sed 's/^/run ip route del /'
    plan_network_commands
    print_shadowed_routes "$network_interfaces" | sed 's/^/run ip route append /'
    list_interrupted_interfaces | sed 's/^/down /'
    printf 'info %s\n' 'Undescribed links, addresses, routes and rules that this drops are restored.'
}

# list_interrupted_interfaces: prints the undescribed interfaces that are up, and that the network change takes down.
list_interrupted_interfaces() {
    for other_interface in $(ip -o link show up | sed 's/^[0-9]*: \([^:@]*\).*/\1/'); do
        if is_word "$other_interface" "lo $network_interfaces"; then continue; fi
        if goes_down "$other_interface"; then printf '%s\n' "$other_interface"; fi
    done
}

# plan_clear_interfaces: prints the commands of clear_interfaces after a stop, which normally deletes the bridges.
plan_clear_interfaces() {
    for planned_interface in $network_interfaces; do
        if ! is_word "$planned_interface" "$network_bridges"; then plan_clear_interface "$planned_interface" down; fi
    done
}

# plan_clear_interface NAME up|down: prints the commands of clear_interface.
plan_clear_interface() {
    if [ ! -e "/sys/class/net/$1" ]; then return 0; fi
    for client_file in "/run/dhclient.$1.pid" "/run/dhclient6.$1.pid"; do
        if [ -e "$client_file" ]; then print_plan_command may-run dhclient -x -pf "$client_file" "$1"; fi
    done
    print_plan_command run ip address flush "$1"
    print_plan_command run ip link set "$1" nomaster "$2"
    for ipv6_setting in 1 $(sysctl -n -e net/ipv6/conf/default/disable_ipv6); do
        print_plan_command run sysctl -q -w "net/ipv6/conf/$1/disable_ipv6=$ipv6_setting"
    done
}

