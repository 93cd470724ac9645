# --- The running state that is carried over a network change
# A state line is the command that creates one link attribute, address, route, rule or kernel setting. A floating
# address belongs to a failover service. The first word of each input line tells awk its source. The files:
#   $switch/old, $switch/new       the network files before and after the change
#   $switch/before, $switch/state  the state lines of the running and of the described network
#   /run/pvegen/$cluster.ran       the state lines from before pvegen's first network change, until the next boot
#   $state_dir/links               "NAME down" and "NAME mtu SIZE" from that time

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_floating={{ awk("network/running/floating") }}
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_carry_over={{ awk("network/running/carry_over", "network/running/carry_routes", "network/running/carry_links") }}

# print_restorable_state: prints the running network and its kernel settings as state lines, without floating addresses.
print_restorable_state() {
    {
        grep -r -s -h -e '' /etc/keepalived /etc/ucarp /etc/default/ucarp /var/lib/pacemaker/cib/cib.xml |
            sed 's/^/failover /'
        network_text | sed 's/^/files /'
        { print_running_state && print_kernel_settings; } | sed 's/^/running /'
    } | awk "$awk_common$awk_state_lines$awk_mentions$awk_floating"
}

# print_carried_state: prints the undescribed state lines that must still be in effect after the staged network change.
print_carried_state() {
    {
        sed 's/^/described /' "$switch/state"
        grep -r -h -e '' "$switch/old" | sed 's/^/old /'
        print_new_lines | sed 's/^/new /'
        network_text | sed 's/^/files /'
        for name in $network_interfaces; do echo "/sys/class/net/$name"/upper_*; done |
            sed 's/[^ ]*upper_//g; s/^/stacked /'
        if [ "$call" = apply ]; then new_network addresses | sed 's/^/replaced /; s/=.*//'; fi
        sed 's/^/running /' "$switch/before"
        if [ "$call" = rollback ]; then print_original_state | sed 's/^/original /'; fi
    } 2>/dev/null |
        awk -v Ours="$network_interfaces" "$awk_common$awk_state_lines$awk_heirs$awk_mentions$awk_carry_over"
}

# print_new_lines: prints the lines of the staged files. A rollback omits the addresses and routes that have no effect
# in etcnet's files because of a trailing comment: if they were in effect originally, they were added manually.
print_new_lines() {
    ineffective='^$'
    if [ "$call" = rollback ]; then ineffective='^[^:]*/ipv[46](address|route):.*[[:blank:]]#'; fi
    grep -r -H -e '' "$switch/new" | grep -v -E -e "$ineffective" | cut -d : -f 2-
}

# print_original_state: prints the state lines from before pvegen's first network change (see save_old_network), except
# for the link attributes that the original files set.
print_original_state() {
    grep -s -v -E -e '^ip link .* (up|down|mtu|master|vlan|vlan_filtering|bond)( |$)' "/run/pvegen/$cluster.ran"
    # Classic ifupdown does not reset an MTU that has been removed from its file.
    configured=$(print_configured_mtus "$switch/new" | tr '\n' ' ')
    print_original_mtus | while read -r name size; do
        is_word "$name" "$configured" || printf 'ip link set %s %s\n' "$name" "$size"
    done
    grep -s ' down$' "$state_dir/links" | sed 's/^/ip link set /'
}

# print_original_mtus: prints "NAME mtu SIZE" for the interfaces before pvegen's first network change. Scripts up to
# 0.4.0 did not always record them. A NIC whose MTU our files set then gets the default, as it would at the next boot.
print_original_mtus() {
    if grep -s ' mtu ' "$state_dir/links"; then return 0; fi
    for name in $(print_configured_mtus "$switch/old"); do
        if [ -d "/sys/class/net/$name/bridge" ] || [ -d "/sys/class/net/$name/bonding" ]; then continue; fi
        if [ -e "/sys/class/net/$name" ] && [ ! -e "/proc/net/vlan/$name" ]; then printf '%s mtu 1500\n' "$name"; fi
    done
}
