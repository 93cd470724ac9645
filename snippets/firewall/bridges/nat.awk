# Source NAT for guests whose NIC has firewall=1. With bridge filtering, conntrack first sees their connections on the
# NIC's own bridge, and decides against NAT there, unless that bridge has its own conntrack zone (Proxmox VE manual,
# "Masquerading (NAT) with iptables").
#   Nat[NUMBER, FIELD]  source: a network, or nothing for any; version: the IP version;
#                       is_general: whether it applies to all connections that leave the source network

# iptables.awk has removed the comments.
Source ~ /^ip6?tables/ && $1 == "-A" {
    if (/ -j CT .*--zone/ || / -i fwbr.* -j (CT --notrack|NOTRACK)/) HasZoneRule[Source ~ /^ip6/ ? 6 : 4] = 1
    if (/ -j (MASQUERADE|SNAT)( |$)/ && !/ ! -s /) read_iptables_nat($0)
}

Source == "nft" && ChainName != "" && TableVersions != "" && !is_saved_nft_chain() {
    read_nft_nat(" " squeeze_spaces(simplify_nft_rule($0)) " ")
}

function read_iptables_nat(text,    source) {
    source = find_word_after(text, "-s")
    sub(/ -j .*/, "", text)
    gsub(/ -s [^ ]+| ! -d [^ ]+|( !)? -o [^ ]+| -m comment --comment [^ ]+/, "", text)
    add_nat(source, Source ~ /^ip6/ ? 6 : 4, text == "-A POSTROUTING")
}

function read_nft_nat(text,    source, version) {
    if (text ~ / zone set | fwbr.* notrack /)
        for (version = 4; version <= 6; version += 2)
            if (has_word(TableVersions, version)) HasZoneRule[version] = 1
    if (text ~ / status / || !sub(/ (masquerade|snat) .*/, "", text)) return

    source = find_word_after(text, "saddr")
    gsub(/ ip6? saddr [^ ]+| ip6? daddr != [^ ]+| oif(name)?( !=)? [^ ]+/, "", text)
    add_nat(source, is_ipv6(source) || TableVersions == "6" ? 6 : 4, text == "")
}

function add_nat(source, version, is_general) {
    Nat[++NatCount, "source"] = source
    Nat[NatCount, "version"] = version
    Nat[NatCount, "is_general"] = is_general
}

# Returns whether the guests on this bridge depend on NAT: NEVER, MAYBE or ALWAYS. NETWORKS are the node's addresses
# there. Guests on a bridge with an uplink may use another router.
function judge_nat(bridge, networks, version,    is_isolated, number, source, result) {
    is_isolated = IsBridge[bridge] && !HasUplink[bridge]
    result = NEVER
    for (number = 1; number <= NatCount; number++) {
        if (Nat[number, "version"] != version) continue
        source = Nat[number, "source"]
        if (source == "") {
            if (is_isolated && Nat[number, "is_general"]) result = MAYBE
        } else if (overlaps_any(source, networks)) {
            if (is_isolated && Nat[number, "is_general"]) return ALWAYS
            result = MAYBE
        }
    }
    return result
}

function overlaps_any(source, networks,    list, number) {
    for (number = split(networks, list, " "); number > 0; number--)
        if (is_in_network(source, list[number]) || is_in_network(list[number], source)) return 1
    return 0
}

function report_nat(version,    number, fields, gateway, dependence, names) {
    if (HasZoneRule[version] || !IsRouting[version]) return
    for (number = 1; number <= GuestNicCount; number++) {
        split(GuestNics[number], fields, " ") # "nic BRIDGE TAG FIREWALL-BRIDGE"
        gateway = fields[3] == 0 ? fields[2] : fields[2] "." fields[3]
        if (fields[4] == "-" || Addresses[gateway, version] == "") continue
        dependence = judge_nat(fields[2], Addresses[gateway, version], version)
        if (!has_word(names[dependence], gateway)) names[dependence] = append_word(names[dependence], gateway)
    }
    print_verdicts("NAT for NICs with firewall=1", version, names)
}
