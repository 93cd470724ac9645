# --- What goes on running after a switch of the network

# all_that_runs: prints it as commands, but for the addresses that a program gives to whichever node is up. Another
# node may have those by the time that the old network comes back.
all_that_runs() {
    {
        grep -r -s -h -e '' /etc/keepalived /etc/ucarp /etc/default/ucarp /var/lib/pacemaker/cib/cib.xml |
            sed 's/^/wandering /'
        network_text | sed 's/^/files /'
        what_runs | sed 's/^/running /'
        what_is_set | sed 's/^/running /'
    } | awk "$awk_names"'
        { part = $1; sub(/^[a-z]+ /, "") }
        $1 == "ucarp-vip" { is_shared[$2] }
        part != "running" { note_words(part); next }
        $2 == "address" && (bare($4) in is_shared) { next }
        $2 == "address" && (("wandering", bare($4)) in has_word) && !(("files", bare($4)) in has_word) { next }
        { print }'
}

# carried: prints what has to run after the switch, too, as commands for whoever has the address then: with an address
# all that hangs on its interface goes to the one that gets it. Only what nobody but the old files says is let go, and
# what comes by itself: leases, and the routes of daemons.
carried() {
    {
        sed 's/^/described /' "$switch/state"
        grep -r -h -e '' "$switch/old" | sed 's/^/old /'
        grep -r -h -e '' "$switch/new" | sed 's/^/new /'
        network_text | sed 's/^/files /'
        sed -n -e 's/^ip address/holders &/p' -e 's/^ip link add/holders &/p' -e 's/^ip link .* master/holders &/p' "$switch/before"
        for made in $network_interfaces; do echo "/sys/class/net/$made"/upper_*; done |
            sed 's/[^ ]*upper_//g; s/^/uppers /'
        if [ "$call" = apply ]; then new_network addresses | sed 's/^/leaving /; s/=.*//'; fi
        sed 's/^/running /' "$switch/before"
        if [ "$call" = rollback ]; then first_links | sed 's/^/first /'; fi
    } 2>/dev/null | awk -v ours=" $network_interfaces " "$awk_names"'
        { part = $1; sub(/^[a-z]+ /, "") }
        part ~ /^(old|new|files)$/ {
            note_words(part)
            if (sub(/^[^#]* route (add|replace) /, "")) has_route[part, $1 $3 $5]
            next
        }
        part == "leaving" { is_leaving[$1]; next }
        part == "uppers" { for (i = 1; i <= NF; i++) if (!index(ours, " " $i " ")) is_stacked[$i]; next }
        {
            name = interface()
            is_ours = index(ours, " " name " ")
            is_way_out = $5 == "default" && !/ table /
            place = bare($2 ~ /^(address|link)$/ || $5 == "lladdr" ? $4 : is_way_out ? $7 : $5)
            comes_by_itself = / (valid_lft|expires) / || / proto / && !/ proto (boot|static|kernel)( |$)/
        }
        part == "described" { describe(); next }
        part == "holders" {
            nic = name
            if ($2 == "address") note_address(place)
            if (/ valid_lft / && place !~ /:/) is_leased[name]
            if ($3 == "add") is_stacked[$4]
            if ($5 == "master") is_port[$4]
            next
        }
        part == "first" {
            if (is_ours ? $1 == "sysctl" || $2 == "link" || is_still_by_hand() : ($0 in is_down)) print
            next
        }
        { runs[place] }
        $1 == "sysctl" { if (is_setting_carried()) print; next }
        $2 == "link" { carry_link(); next }
        # A rollback takes our interfaces back to what they were at first.
        is_ours && !is_described && !is_commanded($5 $7 $9) { next }
        # The first way out gives way to the described one, and that of a lease goes with it. Others have a metric.
        is_ours && is_way_out {
            is_first = !ways_out[$2]++ && ($2 in has_gateway)
            if ($2 == "-6" && !/ metric 1024 / && !(("files", place) in has_word)) is_first = 0
            if (!ways_out[$2, name]++ && $2 == "-4" && (name in is_leased) || is_first || !/ metric /) next
        }
        # Beside an address that gives way ifupdown2 may lose one, which its cache still has (addr_add in nlcache.py).
        $2 == "address" && (place in holder || is_ours && place in is_leaving) { if (stays[name, $4]) print; next }
        # Another router is described.
        $3 == "route" && place != "" && (place in is_way) && !/ table / { next }
        is_gone(place) || comes_by_itself { next }
        # With an interface or an address goes its rule. A route goes on without it.
        $3 == "rule" && match($0, / [io]if [^ ]+/) && is_gone(substr($0, RSTART + 5, RLENGTH - 5)) { next }
        match($0, / (src|from) [^ ]+/) && is_gone(bare(substr($0, RSTART + 5, RLENGTH - 5))) {
            if ($3 == "rule") next
            sub(/ src [^ ]+/, "")
        }
        { print renamed($0, name, heir_of(name)) }

        # is_gone(ADDRESS): only the old files have it.
        function is_gone(place) {
            sub(/^ /, "", place)
            return place != "" && (("old", place) in has_word) && !(("new", place) in has_word)
        }
        # is_commanded(ROUTE): a command that stays makes it. If that is of another interface, it does not run again.
        function is_commanded(route) {
            if ($6 != "via" || !(("new", name) in has_word)) return 0
            return ("new", route) in has_route || ("files", route) in has_route && !(("old", route) in has_route)
        }
        function is_still_by_hand() {
            if (!(place in runs) || comes_by_itself) return 0
            return / (lladdr|table) |^ip -4 .* metric / || !(("files", place) in has_word || ("new", place) in has_word)
        }
        function describe() {
            is_described = 1
            read_state()
            # A bridge follows the MTU that its port gets back (br_mtu_auto_adjust in the kernel).
            if ($5 == "mtu") { has_mtu[$4]; is_mtu_described = 1; print }
            if ($2 == "address") stays[name, $4] = 1
            if ($3 == "route" && $5 != "default") is_way[place]
            if ($2 == "address" && place ~ /:/) has_ipv6[name]
            # ifupdown2 cannot add it while another interface still has it (_add_delete_gateway in addons/address.py).
            if (is_way_out) { has_gateway[$2]; print $0 ($2 == "-4" ? " onlink" : "") }
        }
        # A port stays one, unless only the old files say so. An MTU that is not the usual one stays, and goes with the
        # address, too. What stands on an interface may have to follow a described one.
        function carry_link(    to) {
            # What somebody has taken down stays so, though its files bring it up; in a rollback if it was so at first.
            if ($5 == "down" && !is_ours && ("files", place) in has_word) { if (is_described) print; else is_down[$0] }
            if ($5 == "up") up[name] = "\n" $0
            if ($5 == "master" && !is_ours)
                if (!(("old-port", name) in has_word) || ("new-port", name) in has_word) print $0 up[name]
            if (/ (promisc|qlen|stp_state|ageing_time|mcast_[a-z]*) / && (is_described || !is_ours)) print
            if ($5 != "mtu" || $6 == 1500 || name in is_stacked || name == "lo" || is_ours && !is_described) return
            if (!is_ours && is_mtu_described) return
            to = heir_of(name)
            if (!(name in has_mtu)) print
            if (to != name && !(to in has_mtu) && !(name in is_port)) print "ip link set", to, "mtu", $6
        }
        # is_setting_carried: it is not what each interface begins with. A port has its own from whoever made it one.
        function is_setting_carried(    setting, value) {
            split($4, setting, "=")
            value = setting[2]
            sub(/conf\/[^\/]*\//, "conf/default/", setting[1])
            if (name == "") usual[setting[1]] = value
            if ($4 ~ /\/all\//) return value != 0
            # Where the node is a router ifupdown2 lets go of that for one that gets a lease.
            if ($4 ~ /ipv4.*\/forwarding=1/ && name != "" && usual[setting[1]] == 1) return 1
            if (name == "" || value == usual[setting[1]] || is_ours && (!is_described || name in is_port)) return 0
            if ($4 ~ /disable_ipv6/ && (heir_of(name) in has_ipv6)) return 0
            $4 = renamed($4, name, heir_of(name))
            return 1
        }'
}

# first_links: prints how our interfaces were before our first switch, as far as no file says it.
first_links() {
    grep -s -v -E -e '^ip link .* (up|down|mtu|master|vlan|vlan_filtering|bond)( |$)' "/run/pvegen/$cluster.ran"
    # Classic ifupdown leaves an MTU that its file no longer has.
    grep -s ' mtu ' "$state_dir/links" | while read -r named size; do
        grep -r -h -e '' "$switch/new" | awk -v name="$named" '
            $1 == "iface" { is_it = $2 == name }
            is_it && /^([^#]*[ \t])?mtu[ \t]/ && ($1 == "mtu" || $0 ~ name "|IFACE") { has_mtu = 1 }
            END { exit !has_mtu }' || printf 'ip link set %s %s\n' "$named" "$size"
    done
    grep -s ' down$' "$state_dir/links" | sed 's/^/ip link set /'
}
