# Finds the bridges that masquerade their guests or route for them. A bridge counts only if it has
# every command that a node script would give it; otherwise apply would add the others.
#
# The environment variable ROUTES holds the output of "ip -4 route show".
#
# Routing[NAME, FIELD]
#   kind           masquerading or proxy_arp, if any command of the interface is about that
#   has_ipv6       the interface has an IPv6 address
#   forwards       it turns on IPv4 forwarding
#   forwards_ipv6  it turns on IPv6 forwarding
#   proxies_arp    it turns on proxy ARP on the uplink
#   has_zone       it sets a conntrack zone
#   masquerades    it masquerades its own network on the uplink

BEGIN {
    Routes = "\n" ENVIRON["ROUTES"]
    Uplink = match(Routes, /\ndefault [^\n]*/) ? find_word_after(substr(Routes, RSTART, RLENGTH), "dev") : ""
    RoutingInterfaces = ""
}

# TEXT is one line of a hook.
function record_routing_command(name, text,    network) {
    text = squeeze_spaces(text)
    gsub(/["']/, "", text)
    if (text ~ /echo 1 *>/) record_enabled_setting(name, text)
    if (text ~ /proxy_arp/) set_routing_kind(name, "proxy_arp")
    if (text ~ /CT --zone/) Routing[name, "has_zone"] = 1
    if (text ~ /MASQUERADE/) {
        set_routing_kind(name, "masquerading")
        network = find_word_after(text, "-s")
        if (has_word(text, "-s " network " -o " Uplink) && index(Routes, "\n" network " dev " name " "))
            Routing[name, "masquerades"] = 1
    }
}

# TEXT contains the path of a kernel setting that is set to 1.
function record_enabled_setting(name, text) {
    if (index(text, "/proc/sys/net/ipv4/ip_forward")) Routing[name, "forwards"] = 1
    if (index(text, "/proc/sys/net/ipv6/conf/all/forwarding")) Routing[name, "forwards_ipv6"] = 1
    if (index(text, "/proc/sys/net/ipv4/conf/" Uplink "/proxy_arp")) Routing[name, "proxies_arp"] = 1
}

function set_routing_kind(name, kind) {
    if (!has_word(RoutingInterfaces, name)) RoutingInterfaces = append_word(RoutingInterfaces, name)
    Routing[name, "kind"] = kind
}

function print_routing_facts(    names, count, i, key) {
    count = split(RoutingInterfaces, names, " ")
    for (i = 1; i <= count; i++) {
        key = choose_routing_key(names[i])
        if (key != "") print "configured", names[i], key, "yes"
        else print "configured", names[i], "further", Routing[names[i], "kind"]
    }
}

# Returns the key of the description that stands for the commands of the interface, or "".
function choose_routing_key(name) {
    if (name == Uplink || !Routing[name, "forwards"]) return ""
    if (Routing[name, "has_ipv6"] && !Routing[name, "forwards_ipv6"]) return ""
    if (Routing[name, "masquerades"] && Routing[name, "has_zone"]) return "masquerade"
    return Routing[name, "proxies_arp"] ? "routed" : ""
}
