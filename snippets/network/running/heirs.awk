# The described network, and which interface takes over the addresses of which.
# The interface that takes over is called the heir. Typically a new bridge is
# the heir of its NIC. Routes and other settings follow the addresses.
#
# Filled from the described state lines by record_described():
#   Described[NAME]                   the description has this interface
#   Described[NAME, "has_address"]    it gives the interface an address
#   Described[NAME, "has_port"]       it gives the interface a port
#   Described[NAME, ADDRESS]          it gives the interface this address
#   Upper[PORT]                       the bridge or bond of a port
#   Holder[ADDRESS]                   the interface that an address is described for
#
# Filled from the present addresses by record_present_address():
#   DecidingAddress[NAME]   the first address of the interface that is described anywhere
#   IsOnHolder[ADDRESS]     the address already is on the interface that it is described for
#   IsOnDescribed[ADDRESS]  the address is on some described interface

function record_described(item,    name) {
    name = item["interface"]
    if (name == "") return
    Described[name] = 1
    if (is_link_item(item, "master")) {
        Upper[name] = item["value"]
        Described[item["value"], "has_port"] = 1
    }
    if (item["kind"] == "address") {
        Holder[item["address"]] = name
        Described[name, "has_address"] = Described[name, item["address"]] = 1
    }
}

function record_present_address(name, address) {
    if (!(address in Holder)) return
    if (!(name in DecidingAddress)) DecidingAddress[name] = address
    if (Holder[address] == name) IsOnHolder[address] = 1
    if (name in Described) IsOnDescribed[address] = 1
}

# Returns NAME itself if its addresses stay. Without a described address to
# follow, the addresses of a port go to its bridge.
function find_heir(name) {
    if ((name in DecidingAddress) && must_hand_over(name, DecidingAddress[name])) return Holder[DecidingAddress[name]]
    return find_topmost(name)
}

# Two interfaces may share an address: a bridge of routed guests has that of the
# uplink. An undescribed interface keeps its copy if a described one has one too.
function must_hand_over(name, address) {
    if ((address in IsOnHolder) || ((name, address) in Described)) return 0
    return (name in Described) || !(address in IsOnDescribed)
}

function find_topmost(name) {
    while (name in Upper) name = Upper[name]
    return name
}
