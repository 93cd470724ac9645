# Judges whether the firewall lets the connections of Ceph, overlay networks and SSH pass. It precedes model.awk, and
# adds these input lines:
#   @flow DIRECTION NODES INTERFACE PEER PROTOCOL PORTS    see overlays.awk
#   @address INTERFACE CIDR                                an address of this node, whose file is OwnFile
# For each flow that is not known to pass on a managed node, it prints the rule that would accept it:
#   blocked FILE RULE     no connection of the flow passes
#   limited FILE RULE     some may not

/^@flow / { Flows[++FlowCount] = substr($0, 7); next }
/^@address / { InterfaceOf[$3] = $2; IsOwn[format_prefix(strip_prefix($3))] = 1; next }

END {
    for (Number = 1; Number <= FileCount; Number++) parse_file(Files[Number])
    for (Number = 1; Number <= FileCount; Number++)
        if (Files[Number] != "cluster" && get_option(Files[Number], "enable") != "0") report_flows(Files[Number])
}

function report_flows(file,    i, field, verdict, rule) {
    for (i = 1; i <= FlowCount; i++) {
        split(Flows[i], field, " ")
        if (field[2] != "*" && !index("," field[2] ",", "," substr(file, 6) ",")) continue
        verdict = judge_flow(file, field[1], field[3], format_prefix(field[4]), field[5], field[6])
        rule = field[1] " ACCEPT" (field[3] == "*" ? "" : " -i " field[3])
        if (field[4] != "*") rule = rule (field[1] == "IN" ? " -source " : " -dest ") format_network(field[4])
        rule = rule " -p " field[5] (field[6] == "-" ? "" : " -dport " field[6])
        if (verdict != "open" && !IsReported[verdict, file, rule]++) print verdict, file, rule
    }
}

# Returns "open", "limited" or "blocked". PEER is a result of format_prefix, and empty if it is unknown.
function judge_flow(file, direction, interface, peer, protocol, ports,    i, coverage, is_accepted, may, policy) {
    if (file == OwnFile && peer in IsOwn) return "open"
    coverage = direction == "IN" && peer != "" ? cover_by_ipset("blacklist", peer) : NONE
    if (coverage != NONE) may[0] = 1
    build_chain(file, direction)
    for (i = 1; i <= ChainSize && coverage != ALL; i++) {
        is_accepted = Rule[Chain[i], "action"] == "ACCEPT"
        coverage = get_lower(cover_service(Chain[i], protocol, ports), cover_peer(Chain[i], peer, is_accepted))
        coverage = get_lower(coverage, cover_interface(i, interface, peer, is_accepted))
        if (coverage != NONE) may[is_accepted] = 1
    }
    # The management networks come after all rules, and have SSH.
    if (coverage != ALL && direction == "IN" && protocol == "tcp" && ports == 22) {
        coverage = peer == "" ? ALL : cover_by_ipset("management", peer)
        if (coverage != NONE) may[1] = 1
    }
    policy = get_option("cluster", "policy_" tolower(direction))
    if (coverage != ALL) may[policy == "ACCEPT" || policy == "" && direction == "OUT"] = 1
    return !(0 in may) ? "open" : 1 in may ? "limited" : "blocked"
}

# The node's address is taken to be in the peer's network.
# For an unknown peer, an accepting rule counts whatever its addresses.
function cover_peer(entry, peer, is_accepted,    remote, local, coverage) {
    remote = Rule[entry, Rule[entry, "type"] == "IN" ? "source" : "dest"]
    local = Rule[entry, Rule[entry, "type"] == "IN" ? "dest" : "source"]
    if (peer == "") return is_accepted || remote local == "" ? ALL : NONE
    coverage = cover_addresses(remote, peer)
    return cover_addresses(local, peer) == ALL ? coverage : get_lower(coverage, SOME)
}

# Without a known interface, this node's interface in the peer's network counts.
# It does not count for the rules in another node's own file.
function cover_interface(number, interface, peer, is_accepted,    part, cidr) {
    if (ChainInterface[number] == "") return ALL
    split(Chain[number], part, SUBSEP)
    if (interface == "*" && (part[2] == "cluster" || part[2] == OwnFile))
        for (cidr in InterfaceOf)
            if (contains(format_prefix(cidr), peer)) interface = InterfaceOf[cidr]
    if (interface == "*") return is_accepted ? ALL : SOME
    return ChainInterface[number] == interface ? ALL : NONE
}
