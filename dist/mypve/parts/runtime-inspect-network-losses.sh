# --- Refusing a network change that would break something
# A NIC's "heir" is the interface that takes over its addresses, usually its new bridge. "new_network moves" prints
# these as NIC:HEIR, and "new_network addresses" prints OLD=NEW for each replaced address. $network_state has the
# described network as "ip" commands, and $network_lacks those that are not in effect.

# need_readable_network: requires that the commands work from which the other requirements learn what is in use. After
# a failure they would find nothing.
need_readable_network() {
    need_network_query ip -d -o link show &&
        need_network_query ip -o address show &&
        need_network_query ip -o -4 route show table all &&
        need_network_query ss -a -n -t -u -w
}

# need_network_query COMMAND...: requires that the command succeeds, and returns whether it does.
need_network_query() {
    if query_error=$("$@" 2>&1 >/dev/null); then return 0; fi
    need_failed --fault "net.unreadable|command=$*" "cannot tell what this network change would break, because this command fails: $*" 'Run the command to see its error. It belongs to the package iproute2.' '' "$query_error"
    return 1
}

# need_nothing_lost: requires that everything which depends on a moved or replaced address follows it. Whatever would
# not is named in the refusal.
need_nothing_lost() {
    if [ -z "$overwrite" ]; then need_safe_interface_changes; fi
    for replacement in $(new_network addresses); do need_unused_address "${replacement%=*}" "${replacement#*=}"; done
}

# need_safe_interface_changes: requires that new ports, recreated bridges and moved addresses break nothing.
need_safe_interface_changes() {
    need_separate_networks
    need_carrier
    # The interfaces that are the parent of another one (mac0@vmbr1, dev vmbr1), or that a socket is bound to (%vmbr1).
    for lower in $({ ip -d -o link show; ss -a -n -t -u -w; } 2>/dev/null | grep -o -E '(@|%| dev )[^ :]+' |
        sed -E 's/^(@|%| dev )//' | sort -u); do
        if [ -d "/sys/class/net/$lower/bridge" ] && is_made_anew "$lower"; then need_no_dependents "$lower"; fi
    done
    # Pairs NIC:HEIR: first the interfaces whose addresses move, then the new ports.
    for pair in $(
        {
            new_network moves
            printf '%s\n' "$network_lacks" | sed -n 's/^ip link set \([^ ]*\) master /\1:/p'
        } | awk -F : '!seen[$1]++'
    ); do
        need_unused_nic "${pair%:*}" "${pair#*:}"
    done
}

# need_no_dependents BRIDGE: requires that nothing depends on a bridge that is deleted and created again, unless the
# network files or a boot restore it.
need_no_dependents() {
    if [ "$activate" = reboot ]; then return 0; fi
    dependents=$(print_dependents "$1" | while read -r _ _ name how; do
        if [ -e "/sys/class/net/$name" ] && network_text | sed 's/#.*//' | grep -q -w -F -e "$name"; then continue; fi
        printf '%s\n' "in use: $name $how"
    done)
    [ -z "$dependents" ] || need_failed --fault "net.anew|bridge=$1" "$1 must be recreated, which would remove the interfaces on top of it" "$dependents -- Stop these first, run the script again, then restart them. To apply the network anyway: sh $again apply --overwrite"
}

# need_unused_nic NIC HEIR: requires that nothing relies on the NIC having the addresses that move to its heir.
need_unused_nic() {
    broken=$(print_broken_references "$1" "$2")
    [ -z "$broken" ] || need_failed --fault "net.strays|nic=$1|bridge=$2" "the address of $1 moves to $2, but other parts of the system use $1" \
        "$broken -- These would stop working. Add an equivalent for $2 next to each one (even before $2 exists), or remove the reference to $1; then run the script again. To ignore them: sh $again apply --overwrite"
    if [ -z "$broken" ]; then note_possible_users "$1" "$2"; fi
    if [ -n "${is_classic:-}" ]; then return 0; fi # classic ifupdown keeps the order of such routes
    shadowed=$(print_shadowed_routes "$1" | awk '{ printf "%s", ", " $3 " in " $1 }')
    [ -z "$shadowed" ] || need_failed --fault "net.same_network|nic=$1|found=${shadowed#, }" "after the address of $1 has moved, the node would send its traffic through another interface: ${shadowed#, }" "Both addresses are in the same subnet. Remove the other address or change its prefix to /32, then run the script again. To apply the network anyway: sh $again apply --overwrite"
}

# need_unused_address OLD NEW: requires that nothing relies on an address that is replaced. The two are equal if only
# the prefix length changes.
need_unused_address() {
    old_ip=$1 new_ip=$2
    # The script itself updates routing rules, the files of the described interfaces and pveproxy's ALLOW_FROM.
    our_names=$(printf '%s' "$network_interfaces" | tr ' ' '|')
    broken=$({ print_broken_references "$old_ip" "$new_ip" && print_unreachable_routes "$old_ip"; } |
        grep -v -E -e '^(in force: (from|to) |a command of )' \
            -e "^/etc/net/ifaces/($our_names)/ipv" -e '^/etc/default/pveproxy: ALLOW_FROM=')

    # The cluster relies on the member's address, unless change.sh has prepared it and set PVEGEN_NEW_ADDRESS.
    announced_address=$(get_member_address "$node")
    # A member that is known by an IPv6 address can still have its first corosync link on the described one.
    case $announced_address in
        *:*) if is_member && is_first_link_address "$old_ip"; then announced_address=$old_ip; fi ;;
    esac
    if [ "$old_ip" = "${announced_address:-$own_now}" ] && [ "$new_ip" != "${PVEGEN_NEW_ADDRESS:-}" ] && is_member; then
        if [ "$old_ip" != "$new_ip" ] && [ -n "$other_nodes" ]; then
            need_member_address "$old_ip" "$new_ip"
            return 0
        fi
        broken="this node uses that address in cluster $member_cluster"
    fi
    if [ -n "$overwrite" ]; then return 0; fi
    if [ -n "$broken" ] && [ "$old_ip" = "$new_ip" ]; then
        old_cidr=$(ip -o address show to "$old_ip" | awk -v old="$old_ip" '{ old = $4 } END { print old }')
        need_failed --fault "net.old_prefix|old=$old_cidr" "the prefix length of $old_cidr would change, but other parts of the system need the old one" \
            "$broken -- These could stop working. Describe the address as $old_cidr, or change or remove each one; then run the script again. To ignore them: sh $again apply --overwrite"
        return 0
    fi
    [ -z "$broken" ] || need_failed --fault "net.old_address|old=$old_ip|new=$new_ip" "the address $old_ip would be replaced by $new_ip, but other parts of the system need the old address" \
        "$broken -- These would stop working. Change or remove each one (a server can listen on all addresses), or keep the old address as an additional one (addresses); then run the script again. To ignore them: sh $again apply --overwrite"
    if [ -z "$broken" ]; then note_possible_users "$old_ip" "$new_ip"; fi
    keeper=$(ip -o address show to "$old_ip" | awk '{ print $2 }' | grep -v -x -E -e "$our_names")
    if [ -n "$keeper" ]; then note "also: ""$old_ip stays on $keeper, where guests may use it as their gateway, so do not assign it to another machine yet"; fi
}

# is_first_link_address ADDRESS: returns whether corosync.conf has this address for link 0 of this node.
is_first_link_address() {
    printf '%s' "$corosync_links" | grep -q -x -F -e "$node 0 $1"
}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_joined_networks='
# --- network/running/joined_networks.awk
# Finds networks that a new port would connect to the node'\''s own network: a guest
# network on the bridge, or the network of a NIC with an undescribed address.
# Prints "NAME: ADDRESSES AND PORTS" for each interface that has such a network.
#
# Each input line is a state line with a tag in front; the described ones come first:
#   described LINE
#   running LINE
#   boot LINE       what the network files configure at boot

BEGIN { KnowsOwnNetwork = PortCount = 0 }

{ parse_state_line(strip_tag($0), Item) }
$1 == "described" { read_described(Item) }
$1 != "described" { read_present(Item, $1 == "running") }

END { if (KnowsOwnNetwork) check_new_ports() }

function read_described(item) {
    record_described(item)
    if (is_link_item(item, "master")) DescribedPort[++PortCount] = item["interface"]
}

function read_present(item, is_running,    name, address) {
    name = item["interface"]
    address = item["address"]
    # If the node is to get a new address, the default route tells which network is its own.
    if ((item["kind"] == "route" && address == "default") || (item["kind"] == "address" && (address in Holder)))
        IsInOwnNetwork[name] = KnowsOwnNetwork = 1
    if (is_link_item(item, "master") && !has_word(Ports[item["value"]], name))
        Ports[item["value"]] = append_word(Ports[item["value"]], name)
    if (item["kind"] != "address" || address == "") return
    if (address in Holder) {
        if (is_running) RunningAddresses[name] = append_word(RunningAddresses[name], address)
    } else if (!((name, address) in Seen)) {
        Seen[name, address] = 1
        OtherAddresses[name] = append_word(OtherAddresses[name], item["cidr"])
    }
}

function check_new_ports(    i, port) {
    for (i = 1; i <= PortCount; i++) {
        port = DescribedPort[i]
        if (has_word(Ports[Upper[port]], port)) continue
        if (!(port in IsInOwnNetwork)) report(port, OtherAddresses[port])
        check_routed_bridge(port, find_topmost(port))
        check_bridge(Upper[port])
    }
}

# A bridge of routed guests has the address of the uplink too, but is a separate network.
function check_routed_bridge(port, bridge,    address, i) {
    for (i = split(RunningAddresses[port], address, " "); i > 0; i--)
        if (has_word(RunningAddresses[bridge], address[i])) report(bridge, address[i])
}

function check_bridge(bridge,    found) {
    if (bridge in IsInOwnNetwork) return
    found = OtherAddresses[bridge]
    if (((bridge, "has_address") in Described) && Ports[bridge] != "") found = append_word(found, Ports[bridge])
    report(bridge, found)
}

function report(name, found) {
    if (found == "" || ((name, found) in IsReported)) return
    IsReported[name, found] = 1
    print name ": " found
}
'

# need_separate_networks: requires that no new port connects the node's own network with a guest or storage network.
need_separate_networks() {
    joined=$({
        printf '%s\n' "$network_state" | sed 's/^/described /'
        print_running_state | sed 's/^/running /'
        what_boots | sed 's/^/boot /'
    } | awk "$awk_common$awk_state_lines$awk_heirs$awk_joined_networks")
    [ -z "$joined" ] || need_failed --fault "net.mixed|found=$joined" "the change would bridge two separate networks; these interfaces have their own configuration: $joined" "If that is a guest or storage network, choose another bridge name (bridge_name) or another port. If it is all the node's own network, add its addresses to the description. To connect them anyway: sh $again apply --overwrite"
}

# need_carrier: requires a carrier on one of the NICs for the node's own address, if the present uplink has one.
need_carrier() {
    # Only a changed network file or a new port can move the address to other NICs.
    case $network_differs$network_lacks in *network* | *' master '*) ;; *) return 0 ;; esac
    uplink=$(ip -o route show default | sed -n 's/.* dev \([^ ]*\).*/\1/p; q')
    if [ -z "$network_nics" ] || [ -z "$uplink" ] || ! has_carrier "$uplink"; then return 0; fi
    for nic in $network_nics; do
        if has_carrier "$nic"; then return 0; fi
    done
    for uplink_port in "/sys/class/net/$uplink"/lower_*; do
        if has_carrier "${uplink_port##*/lower_}"; then uplink="$uplink over ${uplink_port##*/lower_}"; fi
    done
    need_failed --fault "net.no_cable|nics=$network_nics|way=$uplink" "the described ports are down or have no link: $network_nics; the node is currently connected through $uplink" \
        "Check the NIC in the description. A NIC that is down shows its link state only after: ip link set NIC up. To apply the network anyway: sh $again apply --overwrite"
}

# has_carrier INTERFACE: returns whether it has a carrier. An interface that is down never reports one.
has_carrier() {
    grep -q -s -x 1 "/sys/class/net/$1/carrier"
}

