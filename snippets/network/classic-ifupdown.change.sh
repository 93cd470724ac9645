# change_by_classic old|new: takes all interfaces down, installs these files, and brings the interfaces up again.
change_by_classic() {
    # The list of the interfaces that were up before the change is also used to revert it.
    if [ ! -e "$switch/up" ]; then ifquery --state | sed '/^lo=/d; s/=.*//' >"$switch/up"; fi
    # shellcheck disable=SC2046 # one word for each interface
    in_own_unit ifdown $(ifquery --state | sed '/^lo=/d; s/=.*//' | tac)
    # If a command in its stanza has failed, a bridge exists although ifupdown does not count it as up.
    for named in $network_bridges; do
        if [ -e "/sys/class/net/$named" ]; then in_own_unit ifdown --force "$named"; fi
    done
    clear_interfaces
    # ifdown does not reset the IPv6 settings that ifup and the bridge scripts have made.
    for interface in $network_interfaces; do
        for setting in accept_ra autoconf addr_gen_mode; do
            cat "/proc/sys/net/ipv6/conf/default/$setting" >"/proc/sys/net/ipv6/conf/$interface/$setting"
        done
    done 2>/dev/null
    # Delete the routing rules that the file adds: adding one again would fail, and ifup would stop there.
    query_interfaces rule-removals | while read -r line; do
        # shellcheck disable=SC2086 # the line is a command with its arguments
        logged $line
    done
    put_network "$1"
    in_own_unit ifup -a
    # Interfaces that were up without an "auto" line come up again. A rollback, which has no "state" file,
    # leaves the described ones down.
    while read -r named; do
        if [ ! -s "$switch/state" ] && is_word "$named" "$network_interfaces"; then continue; fi
        in_own_unit ifup "$named" </dev/null
    done <"$switch/up"
}
