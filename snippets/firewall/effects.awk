# What a change or an undescribed rule can do to connections. These functions use the globals of merge_section.

# Returns whether adding or changing a described entry is known to block no connection.
function is_safe_to_put(entry, is_moved,    i, own) {
    if (Section == "options") return Key[entry] ~ /^(log_|(tcp_flags|smurf)_log_level$)/
    if (Section ~ /^ipset /) return is_reserved(Section)
    if (Key[entry] != "GROUP pvegen") return is_accepting(entry) && !is_moved
    own = "have" SUBSEP "cluster" SUBSEP "group pvegen"
    for (i = 1; i <= Size[own]; i++)
        if (Key[own, i] != "" && !is_accepting(own SUBSEP i)) return 0
    return 1
}

# Returns whether the entry only opens a port or range that has none of VitalPorts.
function is_safe_to_remove(entry,    range, count, ports, i) {
    if (!is_accepting(entry) || Rule[entry, "dport"] !~ /^[0-9]+(:[0-9]+)?$/) return 0
    if (Section != "group pvegen" || Rule[entry, "proto"] != "tcp") return 0
    count = split(Rule[entry, "dport"], range, ":")
    for (i = split(VitalPorts, ports, " "); i > 0; i--)
        if (ports[i] + 0 >= range[1] + 0 && ports[i] + 0 <= range[count] + 0) return 0
    return 1
}

function is_accepting(entry) {
    return Rule[entry, "type"] != "GROUP" && Rule[entry, "action"] == "ACCEPT" && Value[entry] !~ /^[|]/
}

# Reports an undescribed rule that comes before a described one. A node's rules and the group pvegen come before all
# rules of the cluster (enable_host_firewall in PVE::Firewall).
function report_precedence(entry, following,    effect, other) {
    if (Value[entry] ~ /^[|]/) return
    effect = compare_with_rules(entry, Want, following)
    if (File != "cluster" || Section == "group pvegen") {
        other = compare_with_rules(entry, "want" SUBSEP "cluster" SUBSEP "rules", 1)
        if (effect != "overrides" && other != "") effect = other
    }
    if (effect != "") print effect, format_entry_name(entry)
}

# Returns "overrides", "precedes" or "" for the rules of a list from number FIRST on.
function compare_with_rules(entry, list, first,    i, other, effect, has_group) {
    for (i = first; i <= Size[list]; i++) {
        other = list SUBSEP i
        has_group = Rule[entry, "type"] == "GROUP" || Rule[other, "type"] == "GROUP"
        if (Value[other] ~ /^[|]/ || !has_group && Rule[entry, "type"] != Rule[other, "type"]) continue
        if (Rule[entry, "action"] != Rule[other, "action"] && !are_disjoint(entry, other)) return "overrides"
        effect = "precedes"
    }
    return effect
}

# Remembers an undescribed rule that may accept connections. FOLLOWING is as for put_undescribed.
function remember_kept_rule(entry, following) {
    if (Value[entry] ~ /^[|]/ || Rule[entry, "type"] != "GROUP" && !is_accepting(entry)) return
    Kept[++KeptCount] = entry
    KeptName[entry] = format_entry_name(entry)
    KeptList[entry] = Want
    KeptBefore[entry] = following
}

# Reports each remembered rule that follows a rule in IsNewBlock. A trial cannot detect that loss: it tests only logins,
# and established connections, such as Ceph's, continue.
function report_shadowed_rules(    i, entry, block, part, is_before, has_group) {
    for (i = 1; i <= KeptCount; i++) {
        entry = Kept[i]
        for (block in IsNewBlock) {
            split(block, part, SUBSEP)
            is_before = part[2] != "cluster" && KeptList[entry] == "want" SUBSEP "cluster" SUBSEP "rules"
            if (KeptList[entry] SUBSEP part[4] == block) is_before = part[4] + 0 < KeptBefore[entry]
            has_group = Rule[entry, "type"] == "GROUP" || Rule[block, "type"] == "GROUP"
            if (!is_before || !has_group && Rule[entry, "type"] != Rule[block, "type"]) continue
            if (are_disjoint(entry, block)) continue
            print "shadowed", KeptName[entry]
            break
        }
    }
}

# Returns whether two rules are known to match different packets.
function are_disjoint(one, other,    protocols, ports) {
    protocols = Rule[one, "proto"] " " Rule[other, "proto"]
    ports = Rule[one, "dport"] " " Rule[other, "dport"]
    if (protocols ~ /^(tcp|udp|icmp) (tcp|udp|icmp)$/ && Rule[one, "proto"] != Rule[other, "proto"]) return 1
    return ports ~ /^[0-9]+ [0-9]+$/ && Rule[one, "dport"] != Rule[other, "dport"]
}
