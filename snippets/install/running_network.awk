# Converts the output of ip, in which each line is preceded by its kind, to these records:
#
#   nic NAME PERMANENT-MAC MTU
#   address NIC CIDR [dynamic]
#   gateway NIC ROUTER [dynamic]     the preferred default route of each IP version
#   route NIC 4|6 ARGUMENT...        any other route, for "ip route replace"
#   unsupported TEXT                 whatever the records above cannot express

{
    Details = $0
    gsub(/\\/, " ")
    Words = squeeze_spaces($0)
}

$1 == "link" { read_link($3) }
$1 == "address" && !has_word(Words, "temporary") { read_address($3, $5) }
$1 == "route" { read_route($2, drop_first_word(drop_first_word(Words))) }
$1 == "rule" && Words !~ /: from all lookup (local|main|default)$/ { print "unsupported the routing", Words }

END { for (Number = 1; Number <= Count; Number++) print "nic", Nic[Number], Mac[Nic[Number]], Mtu[Nic[Number]] }

# ip prints the kind of a virtual device at the start of its third line. A veth is the NIC of a container.
function read_link(name,    lines, kind, mac, permanent) {
    sub(/[@:].*/, "", name)
    split(Details, lines, /\\/)
    kind = get_first_word(squeeze_spaces(lines[3]))
    mac = find_word_after(Words, "link/ether")
    if (has_word(Words, "master")) print "unsupported the port", name, "of", find_word_after(Words, "master")
    if (mac == "" || kind != "" && kind !~ /^(altname|alias|vf|veth|.*_slave)$/) return
    if (kind == "veth" && has_word(Words, "master")) return
    permanent = has_word(Words, "permaddr") ? find_word_after(Words, "permaddr") : mac
    Nic[++Count] = name
    Mac[name] = permanent
    Mtu[name] = find_word_after(Words, "mtu")
    if (has_word(Words, "master")) return
    IsPlain[name] = 1
    if (permanent != mac) print "unsupported the changed MAC address of", name
}

function read_address(name, cidr,    peer) {
    peer = find_word_after(Words, "peer")
    if (!(name in IsPlain) || peer != "" && peer !~ /^[0-9.]+\/32$/) {
        print "unsupported the address", cidr, "of", name
        return
    }
    if (peer != "") cidr = cidr "/32"
    print "address", name, cidr (has_word(Words, "dynamic") ? " dynamic" : "")
    if (peer != "") print "route", name, 4, strip_prefix(peer)
    Networks[name] = append_word(Networks[name], cidr)
}

function read_route(family, route,    target, name, router, origin) {
    target = get_first_word(route)
    name = find_word_after(route, "dev")
    router = find_word_after(route, "via")
    origin = find_word_after(route, "proto")
    if (origin == "kernel" && router == "") return
    # dhcpcd sets the MTU of a lease on its routes instead of the link.
    if (origin == "dhcp" && find_word_after(route, "mtu") ~ /^[0-9]+$/) {
        Mtu[name] = find_word_after(route, "mtu")
        route = drop_pair(route, "mtu")
    }
    # networkd adds such routes to DNS and NTP servers. They would outlive a later change of the gateway.
    if (origin == "dhcp" && target !~ /\// && (family in Gateway) && Gateway[family] == name " " router &&
        !is_connected(name, target)) return
    if (!(name in IsPlain) || !has_only_known_options(route)) {
        print "unsupported the route", route
    } else if (target == "default" && router != "" && !(family in Gateway)) {
        Gateway[family] = name " " router
        print "gateway", name, router (origin == "ra" ? " dynamic" : "")
        if (has_word(route, "mtu") || has_other_source(name, route)) print_route(family, drop_pair(route, "metric"))
    } else if (target == "default" && (family in Gateway)) {
        if (Gateway[family] == name " " router || origin == "ra") return
        # The gateway gets the default metric, and must stay preferred.
        if (find_word_after(route, "metric") + 0 > (family == 4 ? 0 : 1024)) print_route(family, route)
        else print "unsupported the route", route
    } else if (router != "" || !is_connected(name, target)) {
        print_route(family, route)
    }
}

function has_only_known_options(route,    rest) {
    for (rest = drop_first_word(route); rest != ""; rest = drop_first_word(rest)) {
        if (has_word("onlink linkdown", get_first_word(rest))) continue
        if (!has_word("via dev proto scope src metric mtu pref expires nhid hoplimit", get_first_word(rest))) return 0
        rest = drop_first_word(rest)
    }
    return 1
}

function has_other_source(name, route) {
    return has_word(route, "src") && find_word_after(route, "src") != strip_prefix(get_first_word(Networks[name]))
}

# Returns true if the kernel's own route for an address of the NIC covers the target.
function is_connected(name, target,    networks, count, i, own, wanted) {
    if (split(parse_cidr(target, ""), wanted, "/") != 2) return 0
    count = split(Networks[name], networks, " ")
    for (i = 1; i <= count; i++) {
        split(networks[i], own, "/")
        if (own[2] + 0 <= wanted[2] + 0 && is_in_network(wanted[1], networks[i])) return 1
    }
    return 0
}

# With onlink, the order of the routes does not matter.
function print_route(family, route,    name, router, text) {
    name = find_word_after(route, "dev")
    router = find_word_after(route, "via")
    text = get_first_word(route) copy_option(route, "via") copy_option(route, "metric") copy_option(route, "mtu")
    if (has_other_source(name, route)) text = text copy_option(route, "src")
    if (router != "" && router !~ /^fe80:/ && !is_connected(name, router)) text = text " onlink"
    print "route", name, family, text
}

function copy_option(route, option) {
    return has_word(route, option) ? " " option " " find_word_after(route, option) : ""
}
