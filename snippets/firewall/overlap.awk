# Whether two rules match the same packets. chains.awk defines the coverage.

# Fills RULES with the enabled rules that an entry stands for, and returns their number. RULES[N] is the entry itself or
# a rule of its group, and RULES[N, "iface"] is its interface. Only the described rules of a described group count for a
# described entry.
function expand_rule(entry, rules,    group, count) {
    if (Value[entry] ~ /^[|]/) return 0
    if (Rule[entry, "type"] != "GROUP") {
        rules[1] = entry
        rules[1, "iface"] = Rule[entry, "iface"]
        return 1
    }
    group = SUBSEP "cluster" SUBSEP "group " tolower(Rule[entry, "action"])
    count = add_group_rules(entry, "want" group, rules, 0)
    return entry ~ /^want/ && ("want" group) in Header ? count : add_group_rules(entry, "have" group, rules, count)
}

function add_group_rules(entry, list, rules, count,    i) {
    for (i = 1; i <= Size[list]; i++) {
        if (Key[list, i] == "" || Value[list, i] ~ /^[|]/) continue
        rules[++count] = list SUBSEP i
        rules[count, "iface"] = Rule[entry, "iface"]
    }
    return count
}

# Returns the coverage of the packets of rule OTHERS[THAT] by rule RULES[THIS]. Both arrays come from expand_rule.
function cover_rule(rules, this, others, that,    one, other, coverage) {
    one = rules[this]
    other = others[that]
    if (Rule[one, "type"] != Rule[other, "type"]) return NONE
    coverage = ALL
    if (rules[this, "iface"] != "" && rules[this, "iface"] != others[that, "iface"])
        coverage = others[that, "iface"] == "" ? SOME : NONE
    coverage = get_lower(coverage, cover_address_text(Rule[one, "source"], Rule[other, "source"]))
    coverage = get_lower(coverage, cover_address_text(Rule[one, "dest"], Rule[other, "dest"]))
    return get_lower(coverage, cover_services(one, other))
}

function cover_services(one, other,    services, i, part, ports, count, coverage) {
    for (i = split(list_services(other), services, " "); i > 0; i--) {
        split(services[i], part, "=")
        count = split(part[2], ports, ",")
        do coverage = join_coverage(coverage, cover_service(one, part[1], ports[count]))
        while (--count > 0)
    }
    return coverage
}

# Returns the coverage of one source or destination by another.
function cover_address_text(text, other,    prefixes, prefix, coverage) {
    if (text == "" || text == other) return ALL
    read_prefixes(other, prefixes)
    for (prefix in prefixes)
        if (prefix != "" && prefixes[prefix]) coverage = join_coverage(coverage, cover_addresses(text, prefix))
    return coverage == "" ? SOME : coverage
}

# Sets PREFIXES[PREFIX] to 1 for networks that include all addresses of a source or destination, if these are known.
function read_prefixes(text, prefixes,    items, i, first) {
    if (text ~ /^[+]/) return read_members(substr(text, 2), prefixes)
    if (text in Network) text = Network[text]
    if (split(text, items, "-") == 2) {
        for (first = format_prefix(items[1]); first != "" && !contains(first, format_prefix(items[2]));)
            first = substr(first, 1, length(first) - 1)
        prefixes[first] = 1
    } else {
        for (i = split(text, items, ","); i > 0; i--) prefixes[format_prefix(items[i])] = 1
    }
}

# Returns the coverage of two sets of packets together. SO_FAR is empty before the first.
function join_coverage(so_far, coverage) {
    return so_far == "" || so_far == coverage ? coverage : SOME
}
