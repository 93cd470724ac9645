# Lists the connections that SDN, and VXLAN, BGP and OSPF outside it, need. The input lines:
#   zones|controllers|fabrics ID TYPE [KEY VALUE]    the SDN configuration, from read_sections
#   /KIND/ids/ID/KEY VALUE                           its running version, from flatten_json
#   link LINE, fdb LINE, socket LINE, raw LINE       the VXLAN devices, their peers, BGP sessions, and raw sockets
# Described lists the objects, as "zones/ID" or "controllers/ID", whose present peers the description replaces.
#
# It prints "DIRECTION NODES INTERFACE PEER PROTOCOL PORTS". NODES is a list with commas. "*" stands for all nodes, and
# for an unknown interface or peer. Node is this node's name.

/^(zones|controllers|fabrics) / {
    if (NF == 3) store_option("pending", $1, $2, "type", $3)
    else store_option("pending", $1, $2, $4, substr($0, length($1 $2 $3 $4) + 5))
}
/^\/(zones|controllers|fabrics)\/ids\// {
    split($1, Path, "/")
    store_option("running", Path[2], Path[4], Path[5], substr($0, length($1) + 2))
}
# SDN names its devices in generate_sdn_config of VxlanPlugin and EvpnPlugin.
$1 == "link" && $3 !~ /^(vxlan|vrfvx)_/ && find_word_after($0, "dstport") != "" {
    sub(/[@:].*/, "", $3)
    TunnelPort[$3] = find_word_after($0, "dstport")
    TunnelPeers[$3] = find_word_after($0, "remote")
}
$1 == "fdb" && $4 in TunnelPort { TunnelPeers[$4] = TunnelPeers[$4] " " find_word_after($0, "dst") }
# The columns after the tag are two queue lengths, the local end and the peer.
$1 == "socket" && ($4 ~ /:179$/ || $5 ~ /:179$/) {
    sub(/(%[^:]*)?:[0-9]+$/, "", $5)
    gsub(/\[|\]|::ffff:/, "", $5)
    IsSession[$5] = 1
}
$1 == "raw" && $3 ~ /:0059$/ { print_flows(Node, "*", "", "ospf", "-") }

END {
    for (Object in IsObject) list_object_flows(Object)
    for (Name in TunnelPort) print_flows(Node, "*", TunnelPeers[Name], "udp", TunnelPort[Name])
    for (Name in IsSession)
        if (!(parse_address(Name) in IsControllerPeer)) print_flows(Node, "*", Name, "tcp", 179)
}

# An object is (VERSION, KIND, ID). Option[OBJECT, KEY] has the values of a key, such as type, peers, fabric,
# controller, node, nodes, ip or interfaces.
function store_option(version, kind, id, key, value) {
    IsObject[version, kind, id] = 1
    Option[version, kind, id, key] = append_word(Option[version, kind, id, key], value)
}

function list_object_flows(object,    part, type, nodes, peers, items, i) {
    split(object, part, SUBSEP)
    type = Option[object, "type"]
    if (part[2] == "fabrics") return list_fabric_flows(object, type, part[1], part[3])
    nodes = Option[object, "nodes"] Option[object, "node"]
    gsub(/ /, ",", nodes)
    if (nodes == "") nodes = "*"
    peers = list_peers(object, part[1])
    if (part[2] == "zones" && type == "evpn")
        peers = list_peers(part[1] SUBSEP "controllers" SUBSEP Option[object, "controller"], part[1])
    if (part[2] == "controllers")
        for (i = split(peers, items, " "); i > 0; i--) IsControllerPeer[parse_address(items[i])] = 1
    if (has_word(Described, part[2] "/" part[3])) return
    if (part[2] == "controllers" && type ~ /^(evpn|bgp)$/) print_flows(nodes, "*", peers, "tcp", 179)
    if (part[2] == "zones" && type ~ /^(evpn|vxlan)$/)
        print_flows(nodes, "*", peers, "udp", get_first_word(append_word(Option[object, "vxlan-port"], 4789)))
}

function list_peers(object, version,    peers, other) {
    peers = Option[object, "peers"]
    gsub(/[,;]/, " ", peers)
    for (other in IsObject)
        if (is_fabric_node(other, version, Option[object, "fabric"])) peers = peers " " Option[other, "ip"]
    return peers
}

# A fabric's node has the ID FABRIC_NODE (NodeSectionId in proxmox-ve-config).
function is_fabric_node(object, version, fabric) {
    return index(object, version SUBSEP "fabrics" SUBSEP fabric "_") == 1
}

# OpenFabric needs no rule: it does not use IP, so the firewall never sees it. A BGP fabric is unnumbered.
function list_fabric_flows(object, type, version, id,    fabric, node, interfaces, i, name, peers) {
    fabric = substr(id, 1, index(id, "_") - 1)
    node = substr(id, index(id, "_") + 1)
    for (i = split(Option[object, "interfaces"], interfaces, " "); i > 0; i--) {
        gsub(/[,=]/, " ", interfaces[i])
        name = find_word_after(interfaces[i], "name")
        if (type == "bgp_node") print_flows(node, name, "fe80::/64", "tcp", 179)
        if (type == "wireguard_node") print_flows(node, "*", "", "udp", find_word_after(interfaces[i], "listen_port"))
        if (type != "ospf_node") continue
        peers = list_neighbours(object, version, fabric, find_word_after(interfaces[i], "ip"))
        print_flows(node, name, peers, "ospf", "-")
        print "OUT", node, name, "224.0.0.5", "ospf", "-"
    }
}

# Returns the addresses of a fabric's other nodes in a subnet.
# An interface without a subnet uses the address of its node.
function list_neighbours(object, version, fabric, subnet,    other, words, i, found) {
    for (other in IsObject) {
        if (other == object || !is_fabric_node(other, version, fabric)) continue
        if (subnet == "") found = found " " Option[other, "ip"]
        for (i = split(Option[other, "interfaces"], words, /[ ,=]/); i > 0; i--)
            if (is_in_network(words[i], subnet)) found = found " " parse_address(words[i])
    }
    return found
}

function print_flows(nodes, interface, peers, protocol, ports,    items, count, i) {
    count = split(peers, items, " ")
    if (!count) items[++count] = "*"
    for (i = 1; i <= count; i++) {
        if (parse_cidr(items[i], "") == "") items[i] = "*"
        print "IN", nodes, interface, items[i], protocol, ports
        print "OUT", nodes, interface, items[i], protocol, ports
    }
}
