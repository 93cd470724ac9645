# change_by_classic old|new: takes down all that is up, puts these files in their places, and brings up what they say.
change_by_classic() {
    # The list of what was up before the switch serves on the way back, too.
    if [ ! -e "$switch/up" ]; then ifquery --state | sed '/^lo=/d; s/=.*//' >"$switch/up"; fi
    # shellcheck disable=SC2046 # they are words
    in_own_unit ifdown $(ifquery --state | sed '/^lo=/d; s/=.*//' | tac)
    # Where a command of its stanza has failed, a bridge is there, though ifupdown does not count it as up.
    for named in $network_bridges; do
        if [ -e "/sys/class/net/$named" ]; then in_own_unit ifdown --force "$named"; fi
    done
    clear_interfaces
    # ifup and the scripts for bridges leave what they have set for IPv6.
    for interface in $network_interfaces; do
        for setting in accept_ra autoconf addr_gen_mode; do
            cat "/proc/sys/net/ipv6/conf/default/$setting" >"/proc/sys/net/ipv6/conf/$interface/$setting"
        done
    done 2>/dev/null
    # Rules of routing that the file adds are deleted: adding one again would fail, and ifup would stop at that.
    network_text | sed -n -E 's/^[[:blank:]]*[a-z-]*up[[:blank:]]+([^ ]*ip (-[46] )?rule) add ([^;&|]*).*/\1 del \3/p' |
        while read -r line; do
            # shellcheck disable=SC2086 # it is made of words
            logged $line
        done
    put_network "$1"
    in_own_unit ifup -a
    # What was up without an "auto" line comes up again; but a rollback, which has no "state", leaves ours down.
    while read -r named; do
        if [ ! -s "$switch/state" ] && is_word "$named" "$network_interfaces"; then continue; fi
        in_own_unit ifup "$named" </dev/null
    done <"$switch/up"
}
