# --- The running network, as commands that would make it so

# what_runs: prints links, addresses, rules, and routes of all tables. What makes itself is left out.
what_runs() {
    {
        ip -d -o link show
        ip -o address show
        for family in -4 -6; do
            echo "$family"
            ip "$family" rule show
            ip -o "$family" route show table all
        done
    } 2>/dev/null | awk '
        /^-[46]$/ { family = $0; next }
        { gsub(/[ \t\\]+/, " "); sub(/ rto_min lock/, " rto_min") }
        family { if (is_made()) print_way(); next }
        $2 ~ /:$/ { print_link(); next }
        $4 !~ /^(127[.]|::1\/|fe80:)/ && !/ (temporary|mngtmpaddr|kernel_ra) / { print_address() }

        # is_made: somebody has made this rule or route. As of the kernel ifupdown2 adds a gateway, too.
        function is_made() {
            if (/^(0|3276[67]): / || /\[l3mdev/ || / proto (ra|redirect)( |$)/) return 0
            # Of their own routes of IPv6 old kernels do not say so.
            if (family == "-6" && /^(local|multicast|anycast) | table local( |$)/) return 0
            return /^default / || !/ proto kernel( |$)/
        }
        function print_way(    line, i) {
            line = "ip " family ($1 ~ /^[0-9]+:$/ ? " rule add pref" : " route add")
            for (i = 1; i <= NF; i++) {
                if ($i ~ /^[0-9]+(sec|:)$/) sub(/[sec:]+$/, "", $i)
                if ($i ~ /^(nhid|error|users|age)$/) i++
                else if ($i !~ /^(linkdown|dead|(rt_)?offload|offload_failed|(rt_)?trap|.detached.)$/) line = line " " $i
            }
            print line
        }
        function print_link(    part, pair, i) {
            split($2, part, /[@:]/)
            print "ip link set", part[1], ($3 ~ /[<,]UP[,>]/ ? "up" : "down")
            if ($3 ~ /PROMISC/) print "ip link set", part[1], "promisc on"
            for (i = 4; i < NF; i++) {
                pair = $i " " $(i + 1)
                if (pair ~ /^(mtu|master|qlen) / && pair != "qlen 1000") print "ip link set", part[1], pair
                if (pair ~ /^(vlan_filtering .|stp_state 1|ageing_time 0|mcast_snooping 0|mcast_querier 1)$/)
                    print "ip link set", part[1], "type bridge", pair
                if (pair == "bond mode") print "ip link set", part[1], "type bond mode", $(i + 2)
                if (pair == "vlan protocol") print "ip link add", part[1], "link", part[2], "type vlan id", $(i + 4)
            }
        }
        function print_address(    line, i) {
            line = "ip address add " $4
            for (i = 5; i < NF; i++) {
                sub(/sec$/, "", $(i + 1))
                if ($i ~ /^(peer|brd|metric|scope)$/ || $i ~ /_lft$/ && $(i + 1) != "forever")
                    line = line " " $i " " $(i + 1)
            }
            print line, "dev", $2 ($3 == "inet6" ? " nodad" : "")
        }'
}

# what_is_set: prints neighbours that somebody has entered, what turns the node into a router, and all settings of our
# interfaces; "default" has what each interface begins with.
what_is_set() {
    {
        ip neighbour show nud permanent
        ip -4 neighbour show proxy
        ip -6 neighbour show proxy
        cd /proc/sys/net || return
        # This one changes others with it, so it comes first (inet_forward_change in the kernel's devinet.c).
        grep -H '' ipv[46]/conf/all/forwarding
        for made in default $network_interfaces; do
            grep -r '' "ipv4/conf/$made" "ipv6/conf/$made"
        done
        grep -H -v -x 0 ipv4/conf/*/rp_filter ipv[46]/conf/*/forwarding ipv[46]/conf/*/proxy_[an][rd]p
    } 2>/dev/null | awk '
        $2 == "dev" && $4 == "lladdr" {
            print "ip neighbour replace", $1, "lladdr", $5, "dev", $3, "nud permanent"
            next
        }
        $2 == "dev" && $4 == "proxy" { print "ip neighbour replace proxy", $1, "dev", $3; next }
        # The kernel makes a secret by itself, and the MTU is set with the link.
        /^ipv[46]\// && !/\/(mtu|stable_secret):/ && sub(/:/, "=") && !seen[$0]++ { print "sysctl -q -w net/" $0 }'
}

# missing [settings] <COMMANDS: prints those of the commands that have something to do; and one for each address that
# a port has, or a link that is to be down and to have none; and for each rule that has another number as well.
missing() {
    {
        what_runs
        [ -z "${1:-}" ] || what_is_set
        echo
        cat
    } | awk -v ours=" $network_interfaces " "$awk_names"'
        $0 == "" { is_wanted = 1; next }
        {
            line = $0
            name = interface()
            # What need not be said; but what has no end is not there while it has one.
            until = / valid_lft / ? " for a while" : ""
            gsub(/ (brd|scope|proto|src|pref|metric|valid_lft|preferred_lft|expires) [^ ]+| (onlink|nodad)/, "")
            $1 = $1
        }
        !is_wanted {
            runs[$0 until]
            exists[name]
            if ($3 == "rule") rule[line] = $0
            if ($2 == "address") has[name] = has[name, bare($4)] = $4
            if (/ peer /) has_peer[name, bare($4)]
            next
        }
        # With a peer an address has no network of its own; with another length it is of another one.
        { is_there = ($0 in runs) || ($0 until) in runs || !/ peer / && (name, bare($4)) in has_peer }
        # A command that adds a rule without a number gets the next free one each time (fib_default_rule_pref).
        $3 == "rule" { is_there = line in rule; is_asked[line]; is_asked[$0] }
        !is_there && $2 == "address" && (name, bare($4)) in has {
            print "ip address del", has[name, bare($4)], "dev", name
        }
        !is_there && (name == "" || (name in exists) || $1 != "sysctl" && index(ours, " " name " ")) { print line }
        $5 == "master" && ($4 in has) { print "ip address del", has[$4], "dev", $4 }
        $5 == "down" && ($4 in has) { stale[$4] }
        $2 == "address" { delete stale[name] }
        END {
            for (name in stale) print "ip address del", has[name], "dev", name
            for (line in rule) if ((rule[line] in is_asked) && !(line in is_asked) && line !~ / proto /)
                print renamed(line, "add", "del")
        }'
}

# not_running FILE: prints those of its commands that have something to do, settings of the kernel among them.
not_running() {
    missing settings <"$1"
}

# routes_behind INTERFACES: prints the routes of others into a network that one of these is in, too. Of two such routes
# the older one counts; these are the younger ones.
routes_behind() {
    ip -4 route show proto kernel | awk -v these=" $1 " -v ours=" $network_interfaces $1 " '
        !seen[$1]++ && index(these, " " $3 " ") { is_first[$1] }
        ($1 in is_first) && !index(ours, " " $3 " ") && !/ metric / { sub(/ linkdown/, ""); print $0, "proto kernel" }'
}

# network_runs: all that is described does; what does not is in $actual.
network_runs() {
    actual=$(printf '%s\n' "$network_state" | missing)
    [ -z "$actual" ]
}

# answers ADDRESS [INTERFACE]: it answers to ping, or at least to the question for its hardware address: some gateways
# do no more.
answers() {
    ping=ping
    # Old systems have a command of its own for IPv6, new ones may not.
    case $1 in *:*) ping=$(command -v ping6 || command -v ping) ;; *) ;; esac
    if "$ping" -c 1 -w 3 ${2:+-I "$2"} "$1" >/dev/null 2>&1; then return 0; fi
    # The kernel probes a stale entry after five seconds (delay_first_probe_time). All other commands try again anyway.
    if [ "$call" = verify ] && has_neighbour_state 'DELAY|PROBE' "$@"; then
        within 6 has_neighbour_state REACHABLE "$@"
    fi
    has_neighbour_state 'REACHABLE|PERMANENT' "$@"
}

# has_neighbour_state STATES ADDRESS [INTERFACE]: returns whether the neighbour entry is in one of the states "A|B".
has_neighbour_state() {
    ip neighbour show to "$2" ${3:+dev "$3"} | grep -q -E -e " ($1)"
}
