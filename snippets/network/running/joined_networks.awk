# Finds networks that a new port would connect to the node's own network: a guest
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
