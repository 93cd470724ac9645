# --- What hangs on an interface that gives its address to another one, or becomes a port

# need_nothing_lost: all of it goes along with the address, or is refused by its name.
need_nothing_lost() {
    if [ -n "$overwrite" ]; then return 0; fi
    need_own_purpose
    need_cable
    # All that something stands on (mac0@vmbr1, dev vmbr1) or is bound to (%vmbr1).
    for lower in $({ ip -d -o link show; ss -a -n -t -u -w; } 2>/dev/null | grep -o -E '(@|%| dev )[^ :]+' |
        sed -E 's/^(@|%| dev )//' | sort -u); do
        if [ -d "/sys/class/net/$lower/bridge" ] && is_made_anew "$lower"; then need_nothing_on "$lower"; fi
    done
    # Pairs NIC:HEIR: who gives an address to whom, then who is to be whose port.
    for pair in $(
        {
            new_network moves
            printf '%s\n' "$network_lacks" | sed -n 's/^ip link set \([^ ]*\) master /\1:/p'
        } | awk -F : '!seen[$1]++'
    ); do
        need_unused_nic "${pair%:*}" "${pair#*:}"
    done
    for pair in $(new_network addresses); do need_unused_address "${pair%=*}" "${pair#*=}"; done
}

# need_nothing_on BRIDGE: nothing is bound to it or stands on it, unless the files or a boot bring that back.
need_nothing_on() {
    if [ "$activate" = reboot ]; then return 0; fi
    hanging=$(stands_on "$1" | while read -r _ _ name how; do
        if [ -e "/sys/class/net/$name" ] && network_text | sed 's/#.*//' | grep -q -w -F -e "$name"; then continue; fi
        printf '%s\n' "in use: $name $how"
    done)
    [ -z "$hanging" ] || need_failed {{ fault("net.anew", bridge=v("$1")) }} {{ m("net.anew_do", found=v("$hanging"), again=v("$again")) }}
}

# need_unused_nic NIC HEIR: nothing that stays behind needs the address on this interface.
need_unused_nic() {
    strays=$(left_behind "$1" "$2")
    [ -z "$strays" ] || need_failed {{ fault("net.strays", nic=v("$1"), bridge=v("$2")) }} \
        {{ m("net.strays_do", lines=v("$strays"), nic=v("$1"), bridge=v("$2"), again=v("$again")) }}
    if [ -z "$strays" ]; then tell_unknown "$1" "$2"; fi
    beside=$(routes_behind "$1" | awk '{ printf "%s", ", " $3 " in " $1 }') # classic ifupdown keeps their order
    [ -z "$beside" ] || [ -n "${is_classic:-}" ] ||
        need_failed {{ fault("net.same_network", nic=v("$1"), found=v("${beside#, }")) }} {{ m("net.same_network_do", again=v("$again")) }}
}

# need_unused_address OLD NEW: nothing needs an address that gives way.
need_unused_address() {
    # Rules of routing, the files of our interfaces and who may reach the web interface get the new one by themselves.
    our_names=$(printf '%s' "$network_interfaces" | tr ' ' '|')
    strays=$({ left_behind "$1" "$2" && routes_cut_off "$1"; } | grep -v -E -e '^(in force: (from|to) |a command of )' \
        -e "^/etc/net/ifaces/($our_names)/ipv" -e '^/etc/default/pveproxy: ALLOW_FROM=')
    if [ "$1" = "$own_now" ] && is_member; then strays={{ m("net.member_by_it", cluster=v("$member_cluster")) }}; fi
    [ -z "$strays" ] || need_failed {{ fault("net.old_address", old=v("$1"), new=v("$2")) }} \
        {{ m("net.old_address_do", lines=v("$strays"), again=v("$again")) }}
    if [ -z "$strays" ]; then tell_unknown "$1" "$2"; fi
    keeper=$(ip -o address show to "$1" | awk '{ print $2 }' | grep -v -x -E -e "$our_names")
    if [ -n "$keeper" ]; then note "also: "{{ m("net.keeps_old", old=v("$1"), names=v("$keeper")) }}; fi
}

# need_own_purpose: no network of another purpose is connected with the node's: not that of guests, on a bridge that
# has no uplink or another one, and not that of a NIC with an address that nobody describes.
need_own_purpose() {
    mixed=$({
        printf '%s\n' "$network_state" | sed 's/^/described /'
        what_runs | sed 's/^/runs /'
        what_boots | sed 's/^/boots /'
    } | awk "$awk_names"'
        { part = $1; sub(/^[a-z]+ /, ""); name = interface() }
        part == "described" { read_state(); next }
        $2 == "address" && (bare($4) in holder) { is_own[name]; if (part == "runs") runs_with[name, bare($4)] }
        $2 == "address" && !(bare($4) in holder) && !seen[name, bare($4)]++ { has[name] = has[name] " " $4 }
        $5 == "master" { is_port[name, $6]; ports[$6] = ports[$6] " " name }
        # Where the node is to get another address, its present one is on the way out.
        $5 == "default" { is_own[name] }
        END {
            for (name in is_own) has_own = 1
            for (port in above) {
                bridge = above[port]
                if ((port, bridge) in is_port || !has_own) continue
                if (!(port in is_own) && has[port] != "") print port ":" has[port]
                # With routed guests their bridge has the address of the uplink, too.
                top = heir_of(port)
                for (one in holder) if ((port, one) in runs_with && (top, one) in runs_with) print top ": " one
                found = has[bridge] (bridge in gets_address ? ports[bridge] : "")
                if (!(bridge in is_own) && found != "" && !seen[bridge]++) print bridge ":" found
            }
        }')
    [ -z "$mixed" ] || need_failed {{ fault("net.mixed", found=v("$mixed")) }} {{ m("net.mixed_do", again=v("$again")) }}
}

# need_cable: the NICs for the node's own address have one, if today's network has.
need_cable() {
    case $network_differs$network_lacks in *network* | *' master '*) ;; *) return 0 ;; esac
    way_out=$(ip -o route show default | sed -n 's/.* dev \([^ ]*\).*/\1/p; q')
    if [ -z "$way_out" ] || ! has_cable "$way_out"; then return 0; fi
    for nic in $network_nics; do
        if has_cable "$nic"; then return 0; fi
    done
    for lower in "/sys/class/net/$way_out"/lower_*; do
        if has_cable "${lower##*/lower_}"; then way_out="$way_out over ${lower##*/lower_}"; fi
    done
    need_failed {{ fault("net.no_cable", nics=v("$network_nics"), way=v("$way_out")) }} \
        {{ m("net.no_cable_do", nics=v("$network_nics"), again=v("$again")) }}
}

# has_cable INTERFACE: of one that is down nobody can tell.
has_cable() {
    grep -q -s -x 1 "/sys/class/net/$1/carrier"
}
