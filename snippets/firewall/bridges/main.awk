# Reads the output of list_guest_nics and of the program in print_bridge_query. A line "@ SOURCE" starts each part.
# Prints "VERDICT NODE: CHAIN: BRIDGES" for each chain that may drop bridged traffic, and likewise for NAT that would
# stop working. The verdicts are:
#   cuts     the chain drops it, and bridge filtering is still off
#   drops    the chain drops it, and bridge filtering is on
#   unclear  the chain may drop it, or the guests may not need it
# Prints "unread NODE" if the input is incomplete.
# The variables Node, Versions and HasNftablesOption are the arguments of judge_guest_bridges.

NF == 0 { next }
$1 == "@" {
    Source = $2
    HasSource[Source] = 1
    next
}
Source == "guests" && $1 == "nic" { GuestNics[++GuestNicCount] = $0 }
Source == "guests" && $1 == "ipv6" { UsesIpv6 = 1 }
Source == "filtering" { IsFiltered[$0 ~ /ip6tables/ ? 6 : 4] = $0 ~ /:1$/ }
Source == "links" { read_link($2, find_word_after($0, "master")) }
Source == "routing" { IsRouting[$0 ~ /ipv6/ ? 6 : 4] = $0 ~ /:1$/ }
Source == "addresses" { add_address($2, $4) }

END {
    # See get_nftables_option in PVE::Firewall.
    if (HasNftablesOption == 1 && HasSource["proxmox-firewall"]) Versions = ""
    if (HasSource["failure"] || !HasSource["end"]) print "unread", Node
    if (HasSource["end"]) report_hooks()
}

function add_address(name, address,    version) {
    version = is_ipv6(address) ? 6 : 4
    Addresses[name, version] = append_word(Addresses[name, version], address)
}

function read_link(name, master) {
    sub(/[@:].*/, "", name)
    if (/\\ +bridge /) IsBridge[name] = 1
    if (/ vlan_filtering 1/) IsVlanAware[name] = 1
    if (name !~ /^(tap|veth|fwpr|fwln)[0-9]+[ip][0-9]+$/) HasUplink[master] = ++PortCount[master]
    if (IsBridge[name] && name ~ /^vmbr[0-9]+$/) StandardBridges[++StandardBridgeCount] = name
}

# Adds the bridges that a NIC uses while its guest runs (tap_plug in PVE::Network). Open vSwitch does not filter.
function add_guest_nic(record,    fields, bridge, tag, firewall_bridge) {
    split(record, fields, " ")
    bridge = fields[2]
    tag = fields[3]
    firewall_bridge = fields[4]
    if (Addresses[bridge, 6] != "") UsesIpv6 = 1
    if (firewall_bridge != "-") add_ports(firewall_bridge, 2, ALWAYS)
    if (!IsBridge[bridge]) return
    if (tag == 0) add_ports(bridge, 1, ALWAYS)
    else if (IsVlanAware[bridge]) add_ports(bridge, 1, MAYBE) # br_nf_forward_ip skips frames that leave with a tag
    else add_ports(bridge "v" tag, 2, ALWAYS)
}

# EXPOSURE says whether the traffic of these ports reaches the forward hook.
function add_ports(bridge, count, exposure) {
    if (!(bridge in Exposure)) Bridges[++BridgeCount] = bridge
    if (exposure > Exposure[bridge]) Exposure[bridge] = exposure
    PortCount[bridge] += count
}

function report_hooks(    number, version) {
    for (number = 1; number <= GuestNicCount; number++) add_guest_nic(GuestNics[number])
    # A node without guests, such as one that joins, may get them on any standard bridge.
    if (!GuestNicCount)
        for (number = 1; number <= StandardBridgeCount; number++) add_guest_nic("nic " StandardBridges[number] " 0 -")
    judge_mark_setters()

    for (version = 4; version <= 6; version += 2) {
        if (!IsFiltered[version] && !has_word(Versions, version)) continue
        for (number = 1; number <= HookCount; number++)
            if (has_word(Chain[Hooks[number], "versions"], version)) report_hook(Hooks[number], version)
        report_nat(version)
    }
}

function report_hook(chain, version,    number, bridge, dropping, names) {
    for (number = 1; number <= BridgeCount; number++) {
        bridge = Bridges[number]
        if (PortCount[bridge] < 2) continue # its only guest is routed
        dropping = judge_hook(chain, bridge, version)
        if (dropping == ALWAYS) dropping = version == 6 && !UsesIpv6 ? MAYBE : Exposure[bridge]
        sub(/^fwbr.*/, "fwbr+", bridge)
        if (!has_word(names[dropping], bridge)) names[dropping] = append_word(names[dropping], bridge)
    }
    # Future guests need only one bridge. The others may be for storage or corosync.
    if (!GuestNicCount && names[NEVER] != "") return
    if (!GuestNicCount && names[MAYBE] != "") names[ALWAYS] = ""
    print_verdicts(chain, version, names)
}

# NAMES has the bridges that lose their traffic, under ALWAYS and MAYBE.
function print_verdicts(chain, version, names,    place) {
    place = Node ": " chain " (IPv" version "):"
    if (names[ALWAYS] != "") print (IsFiltered[version] ? "drops" : "cuts"), place, names[ALWAYS]
    if (names[MAYBE] != "") print "unclear", place, names[MAYBE]
}
