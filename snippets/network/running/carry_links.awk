# Part of carry_over.awk: link attributes and kernel settings.

function carry_link(item,    name, key) {
    name = item["interface"]
    key = item["key"]
    if (is_rolled_back(item)) return
    if (key == "down" && !is_ours(name)) carry_down_link(item)
    else if (key == "master" && !is_ours(name)) carry_port(item)
    else if (key == "mtu") carry_mtu(item)
    else if (has_word("promisc qlen stp_state ageing_time mcast_snooping mcast_querier", key)) print item["text"]
}

# A link that was taken down manually stays down, although its files would bring it up.
# After a rollback it stays down only if it was down originally, too.
function carry_down_link(item) {
    if (!is_mentioned("files", item["interface"])) return
    if (IsApply) print item["text"]
    else IsHeldDown[item["interface"]] = 1
}

# A port stays in its bridge or bond, unless only the old files put it there.
function carry_port(item,    name) {
    name = item["interface"]
    if (is_mentioned_as_port("old", name) && !is_mentioned_as_port("new", name)) return
    print item["text"]
    if (name in IsUp) print "ip link set", name, "up"
}

# An unusual MTU stays, and the heir gets it too. Stacked interfaces follow their parent's
# MTU, and any undescribed interface may have to follow a described MTU.
function carry_mtu(item,    name, heir) {
    name = item["interface"]
    if (item["value"] == 1500 || name == "lo" || (name in IsStacked)) return
    if (HasDescribedMtu && !is_ours(name)) return
    if (!((name, "has_mtu") in Described)) print item["text"]
    heir = find_heir(name)
    if (heir != name && !((heir, "has_mtu") in Described) && !(name in IsPort))
        print "ip link set", heir, "mtu", item["value"]
}

# A setting is carried over if it differs from conf/default, which every new
# interface starts with. The lines for conf/default come before those of interfaces.
function carry_sysctl(item,    name, part, setting, heir) {
    name = item["interface"]
    split(item["key"], part, "/")
    setting = part[2] "/" part[5]
    if (name == "") {
        DefaultValue[setting] = item["value"]
        if (part[4] == "all" && item["value"] != "0") print item["text"]
        return
    }
    if (item["value"] == DefaultValue[setting]) {
        # On a router, ifupdown2 turns forwarding off for an interface that gets a lease.
        if (setting == "ipv4/forwarding" && item["value"] == "1") print item["text"]
        return
    }
    # The settings of a port were made by the network manager when it became a port.
    if (is_rolled_back(item) || (is_ours(name) && (name in IsPort))) return
    heir = find_heir(name)
    if (setting == "ipv6/disable_ipv6" && ((heir, "has_ipv6") in Described)) return
    print "sysctl -q -w net/" part[2] "/conf/" heir "/" part[5] "=" item["value"]
}
