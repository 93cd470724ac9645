# --- Which connections the firewall lets pass. A trial tests only logins: established connections continue, and routes
# expire after it has ended.
#   flow     a needed connection: "IN|OUT NODES INTERFACE PEER PROTOCOL PORTS", where "*" is any or unknown
#   verdict  "blocked FILE RULE" if none of a flow passes, "limited FILE RULE" if some may not. RULE would accept it
# The "merged" files are those that this run would write. With "unless-off", a manually disabled firewall stays off.
{!# $enabled is the present option "enable", and $new_enable its new value if this run changes it. $is_removing makes
    the merge remove undescribed objects. #!}

# shellcheck disable=SC2016 # awk text
awk_firewall_flows={{ awk("firewall/flows") }}
# shellcheck disable=SC2016 # awk text
awk_firewall_overlays={{ awk("firewall/overlays") }}
# shellcheck disable=SC2016 # awk text
awk_firewall_access={{ awk("firewall/access") }}
# shellcheck disable=SC2016 # awk text
awk_local_network={{ awk("firewall/local_network") }}

# need_ceph_not_blocked [unless-off]: requires that the firewall cannot block a Ceph on these nodes.
need_ceph_not_blocked() {
    need {{ check("firewall.ceph") }} {{ m("firewall.ceph_do") }} keeps_no_ceph "$@"
}

# keeps_no_ceph [unless-off]: returns whether the lines described so far cannot block a Ceph on these nodes.
keeps_no_ceph() {
    keeps_flows_open "$(list_ceph_flows)" "${1:-}" || return 1
    # A network that was open only to some hosts has the same verdict after it has lost one of them.
    if [ "${enabled:-}" = 1 ]; then keeps_flows_open "$(list_ceph_peer_flows)"; fi
}

# need_overlays_not_blocked DESCRIBED [unless-off]: requires that the firewall cannot block VXLAN or a routing protocol;
# DESCRIBED lists the SDN objects, if any, whose peers the description sets.
need_overlays_not_blocked() {
    need {{ check("firewall.overlay") }} {{ m("firewall.overlay_do") }} keeps_overlays_open "$@"
}

# keeps_overlays_open DESCRIBED [unless-off]: returns whether the lines described so far cannot block VXLAN or a routing
# protocol. DESCRIBED lists the SDN objects whose peers are described, as "zones/ID" or "controllers/ID".
keeps_overlays_open() {
    read_overlay_flows "$1"
    keeps_flows_open "$overlay_flows" "${2:-}"
}

# keeps_flows_open FLOWS [unless-off]: returns whether the change lets the flows pass, and sets $actual to the missing
# rules. If the firewall is already enabled, only a verdict that gets worse counts.
keeps_flows_open() {
    if [ -z "$1" ] || ! merge_enabled_firewall "${2:-}"; then return 0; fi
    actual=$(judge_flows merged "$1")
    if [ -n "$actual" ] && [ -z "$new_enable" ]; then
        # A flow that is blocked now may also become limited.
        known_verdicts=$(judge_flows present "$1" | sed 'p; s/^blocked/limited/')
        actual=$(printf '%s\n' "$actual" | grep -v -x -F -e "$known_verdicts")
    fi
    actual=$(printf '%s\n' "$actual" | cut -d ' ' -f 3- | sort -u)
    [ -z "$actual" ]
}

# merge_enabled_firewall [unless-off]: merges the lines described so far, for a requirement. Fails if there is nothing
# to judge, because this run puts no rules into effect.
merge_enabled_firewall() {
    new_enable='' is_removing=''
    if will_enable_firewall 1 "${1:-}"; then
        new_enable=1
    elif [ "$call" = verify ] || [ "$enabled" != 1 ]; then
        return 1
    fi
    if may_remove_firewall_objects; then is_removing=1; fi
    merge_firewall
}

# will_enable_firewall 0|1 [unless-off]: returns whether this script will enable the firewall. See want_firewall.
will_enable_firewall() {
    read_firewall_state
    if [ "${2:-}" = unless-off ] && [ "$enabled" = 0 ]; then return 1; fi
    [ "$makes" = yes ] && [ "$1" = 1 ] && [ "$enabled" != 1 ]
}

# verify_open_traffic: fails if Ceph's daemons could not connect again. Blocked overlay traffic is only named: it may
# be unused, or work because this node opens the connection.
verify_open_traffic() {
    look_member
    missing_rules=$(judge_flows present "$(list_ceph_flows)" | list_blocked_rules)
    if [ -n "$missing_rules" ] && has_ceph_monitor && [ "$(echo "$member_nodes" | wc -w)" -gt 1 ]; then
        failed {{ fault("firewall.blocks_ceph") }} found "$missing_rules" help {{ m("firewall.ceph_do") }}
    fi
    read_overlay_flows ''
    missing_rules=$(judge_flows present "$overlay_flows" | list_blocked_rules | paste -s -d ';' -)
    if [ -n "$missing_rules" ]; then note "also: "{{ m("firewall.blocks_overlay", rules=v("$missing_rules")) }}; fi
}

# list_blocked_rules <VERDICTS: prints the rule that each blocked flow lacks.
list_blocked_rules() {
    sed -n 's/^blocked [^ ]* //p' | sort -u
}

# judge_flows present|merged FLOWS: prints the output of firewall/flows.awk for that version of the files.
judge_flows() {
    if [ -z "$2" ]; then return 0; fi
    read_detected_network
    {
        printf '%s\n' "$2" | sed 's/^/@flow /'
        ip -o address show | awk '{ print "@address", $2, $4 }'
        print_firewall_files "$1"
    } | awk -v OwnFile="node/$node" -v LocalNetwork="$detected_network" \
        "$awk_firewall_flows$awk_addresses$awk_firewall_model" ||
        echo "limited $1 "{{ m("firewall.unreadable") }}
}

# list_ceph_flows: prints the connections of the Ceph in ceph.conf, in the format of firewall/overlays.awk.
list_ceph_flows() {
    if [ ! -s /etc/pve/ceph.conf ]; then return 0; fi
    # The records are "SECTION KEY VALUE". Monitors listen on 3300 and 6789, and the other daemons on 6800 to 7300.
    read_ceph_conf | awk '
        function print_flows(peer, ports) { print "IN * *", peer, "tcp", ports "\nOUT * *", peer, "tcp", ports }
        function print_public_flows(peer) {
            print_flows(peer, 3300)
            print_flows(peer, 6789)
            print_flows(peer, "6800:7300")
            is_known = 1
        }
        $2 == "public_network" || $2 == "cluster_network" {
            gsub(/[,;]/, " ")
            for (i = 3; i <= NF; i++)
                if ($2 == "cluster_network") print_flows($i, "6800:7300")
                else print_public_flows($i)
        }
        END { if (!is_known) print_public_flows("*") }'
}

# list_ceph_peer_flows: prints the flows of the single hosts that are known to use Ceph: the monitors, and the peers of
# this node's connections.
list_ceph_peer_flows() {
    if [ ! -s /etc/pve/ceph.conf ]; then return 0; fi
    { read_ceph_conf && ss -n -t state established | sed 's/^/socket /'; } | awk '
        function print_flow(direction, peer, port) {
            gsub(/\[|\]|::ffff:|%.*/, "", peer)
            if (port >= 6800 && port <= 7300) port = "6800:7300"
            if (port ~ /^(3300|6789|6800:7300)$/) print direction, "* *", peer, "tcp", port
        }
        function cut_port(endpoint) { return sub(/:[0-9]+$/, "", endpoint) ? endpoint : "" }
        function get_port(endpoint) { return substr(endpoint, length(cut_port(endpoint)) + 2) + 0 }
        $1 == "socket" {
            own_end = $4; peer_end = $5
            print_flow("IN", cut_port(peer_end), get_port(own_end))
            print_flow("OUT", cut_port(peer_end), get_port(peer_end))
        }
        # A monitor is an address, or like [v2:ADDRESS:3300/0,v1:ADDRESS:6789/0]. Host names are skipped.
        $2 == "mon_host" {
            gsub(/[,;]|\[?v[12]:/, " ")
            for (i = 3; i <= NF; i++) {
                if ($i ~ /[].]/) sub(/:[0-9]+(\/[0-9]+)?\]?$/, "", $i)
                if ($i !~ /^[0-9.]+$|:/) continue
                print_flow("IN", $i, 3300)
                print_flow("IN", $i, 6789)
                print_flow("IN", $i, 6800)
            }
        }' | sort -u
}

# read_overlay_flows DESCRIBED: sets $overlay_flows to the output of list_overlay_flows.
read_overlay_flows() {
    if has_answer overlay_flows && [ "$1" = "$described_overlays" ]; then return 0; fi
    overlay_flows=$(list_overlay_flows "$1") described_overlays=$1
    remember_answer overlay_flows
}

# list_overlay_flows DESCRIBED: prints the output of firewall/overlays.awk.
list_overlay_flows() {
    {
        for sdn_kind in zones controllers fabrics; do
            read_sections "/etc/pve/sdn/$sdn_kind.cfg" | sed "s/^/$sdn_kind /"
        done
        read_json /etc/pve/sdn/.running-config
        ip -d -o link show type vxlan | sed 's/^/link /'
        bridge fdb show | sed -n '/ dst /s/^/fdb /p'
        ss -n -t state established '( sport = :179 or dport = :179 )' | sed 's/^/socket /'
        sed 's/^/raw /' /proc/net/raw /proc/net/raw6
    } 2>/dev/null | awk -v Node="$node" -v Described="$1" "$awk_addresses$awk_firewall_overlays" | sort -u
}

# read_detected_network: sets $detected_network to the output of get_detected_network.
read_detected_network() {
    if has_answer detected_network; then return 0; fi
    detected_network=$(get_detected_network)
    remember_answer detected_network
}

# get_detected_network: prints the subnet that Proxmox VE trusts unless the alias local_network exists. It is
# that of "pve-firewall localnet", which needs a second to load.
get_detected_network() {
    detected_address=$(get_detected_address "$node")
    if [ -z "$detected_address" ]; then return 0; fi
    cat /proc/net/route /proc/net/ipv6_route 2>/dev/null |
        awk -v Address="$detected_address" "$awk_addresses$awk_local_network"
}

# print_management_access present|merged: prints who can reach SSH and the web interface with that version of the files.
# The present ones are for verify, in which each node reports only its own access.
print_management_access() {
    has_nftables='' all_nodes=''
    if [ "$1" = merged ]; then all_nodes=1; fi
    if [ -x /usr/libexec/proxmox/proxmox-firewall ]; then has_nftables=1; fi
    read_detected_network
    print_firewall_files "$1" | subnet_label={{ m("firewall.subnet") }} awk -v OwnFile="node/$node" \
        -v AllNodes="$all_nodes" -v HasNftables="$has_nftables" -v LocalNetwork="$detected_network" \
        "$awk_addresses$awk_firewall_model$awk_firewall_access" |
        while read -r open_node open_ports open_sources; do
            if [ "$open_node" = - ]; then
                printf '%s\n' {{ m("firewall.access", ports=v("$open_ports"), sources=v("$open_sources")) }}
            else
                printf '%s\n' {{ m("firewall.node_access", node=v("$open_node"), ports=v("$open_ports"), sources=v("$open_sources")) }}
            fi
        done
}

# print_dormant_guests: names the guests whose own firewall takes effect with the cluster's: those that enable it and
# have a NIC with firewall=1 (compile_iptables_filter in PVE::Firewall).
print_dormant_guests() {
    dormant_guests=$(print_guest_lines /etc/pve/nodes/*/qemu-server/*.conf /etc/pve/nodes/*/lxc/*.conf |
        awk "$awk_properties$awk_guests"'
            Section == "-" && Key ~ /^net[0-9]+$/ && is_true(get_property($0, "firewall")) { print GuestId }' |
        sort -n -u | while read -r dormant_guest; do
        if [ "$(get_firewall_option "guest/$dormant_guest" enable)" = 1 ]; then printf ' %s' "$dormant_guest"; fi
    done)
    if [ -n "$dormant_guests" ]; then printf '%s\n' {{ m("firewall.guests", guests=v("${dormant_guests# }")) }}; fi
}
