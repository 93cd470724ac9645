# State lines. The running network, the described network and the difference
# between the two share one format: each line is the command that creates one
# piece of state. A line can therefore be compared, shown and executed.
#
#   kind       example
#   link       ip link set eth0 mtu 9000       ip link set vmbr0 type bridge stp_state 1
#   vlan       ip link add eth0.5 link eth0 type vlan id 5
#   address    ip address add 10.0.0.5/24 brd 10.0.0.255 dev vmbr0
#   route      ip -4 route add 10.8.0.0/16 via 10.0.0.2 dev vmbr0 metric 50
#   rule       ip -4 rule add pref 100 from 10.9.0.0/16 lookup 77
#   neighbour  ip neighbour replace 10.0.0.7 lladdr 02:00:00:00:00:07 dev vmbr0 nud permanent
#   sysctl     sysctl -q -w net/ipv4/conf/vmbr0/proxy_arp=1
#
# parse_state_line() fills an item with these fields. Fields that do not apply are "".
#
#   text        the line
#   kind        see above; "" for any other line
#   interface   the interface that it belongs to; of a multipath route, the first one
#   key, value  link: the attribute (up, down, mtu, master, ...) and its value
#               vlan: the parent and the VLAN ID
#               sysctl: the path below /proc/sys and its value
#   address     address, neighbour: the address. route: the destination, or "default"
#   cidr        address, route: the same with its prefix length
#   family      route, rule: -4 or -6
#   router, metric, table
#               route: as written; table is "" for the main table
#   is_gateway  true for a default route in the main table
#   is_lease    true for an address or route with a limited lifetime
#   is_dynamic  true for a lease, and for a route or rule that a daemon maintains

function parse_state_line(text, item,    word) {
    split("", item)
    split(text, word, " ")
    item["text"] = text
    if (word[1] == "sysctl") {
        parse_sysctl_item(word[4], item)
    } else if (word[2] == "link") {
        parse_link_item(word, item)
    } else if (word[2] == "address" || word[2] == "neighbour") {
        item["kind"] = word[2]
        item["address"] = parse_address(word[4] == "proxy" ? word[5] : word[4])
        if (word[2] == "address") item["cidr"] = parse_cidr(word[4], "")
        item["interface"] = find_word_after(text, "dev")
    } else if (word[3] == "route" || word[3] == "rule") {
        item["kind"] = word[3]
        item["family"] = word[2]
        if (word[3] == "route") parse_route_item(word, item)
    }
    item["is_lease"] = text ~ / (valid_lft|expires) /
    item["is_dynamic"] = item["is_lease"] || (text ~ / proto / && text !~ / proto (boot|static|kernel)( |$)/)
}

function parse_link_item(word, item,    at) {
    item["interface"] = word[4] ""
    if (word[3] == "add") {
        item["kind"] = "vlan"
        item["key"] = word[6] ""
        item["value"] = word[10]
        return
    }
    at = word[5] == "type" ? 7 : 5
    item["kind"] = "link"
    item["key"] = word[at]
    item["value"] = word[at + 1]
}

function parse_route_item(word, item,    destination) {
    destination = word[5]
    if (has_word("blackhole unreachable prohibit throw local broadcast multicast anycast", destination))
        destination = word[6]
    item["cidr"] = destination == "default" ? destination : parse_cidr(destination, "")
    item["address"] = strip_prefix(item["cidr"])
    item["interface"] = find_word_after(item["text"], "dev")
    item["router"] = find_word_after(item["text"], "via")
    item["metric"] = find_word_after(item["text"], "metric")
    item["table"] = find_word_after(item["text"], "table")
    item["is_gateway"] = word[5] == "default" && item["table"] == ""
}

# The settings in conf/all and conf/default belong to no interface.
function parse_sysctl_item(assignment, item,    at, part) {
    at = index(assignment, "=")
    item["kind"] = "sysctl"
    item["key"] = substr(assignment, 1, at - 1)
    item["value"] = substr(assignment, at + 1)
    if (split(item["key"], part, "/") == 5 && !has_word("all default", part[4])) item["interface"] = part[4] ""
}

function is_link_item(item, key) {
    return item["kind"] == "link" && item["key"] == key
}

# Programs with several sources of input get each line with a tag in front.
# Returns the line without that tag.
function strip_tag(line) {
    return substr(line, index(line " ", " ") + 1)
}
