# ---------------------------------------------------------------------------
# Whether foreign rules, such as Docker's, drop the guests' traffic. Bridged packets meet them only with bridge
# filtering, which the iptables firewall turns on (enable_bridge_firewall in PVE::Firewall).
# A verdict is a line "KIND NODE: CHAIN: BRIDGES". The chain "cuts" the traffic once bridge filtering is on, "drops" it
# already, or is "unclear". The CHAIN "NAT for ..." stands for NAT rules that would no longer apply to the guests.
# The line "unread NODE" means that the node's rules could not be read.
# CHAPTER bridge-filter a6ab41bc1712dcbda2facc9a135325f2868297ea278bd199a302cdce9a5225da

# shellcheck disable=SC2016 # awk text
awk_bridge_filter='
# --- firewall/bridges/main.awk
# Reads the output of list_guest_nics and of the program in print_bridge_query. A line "@ SOURCE" starts each part.
# Prints "VERDICT NODE: CHAIN: BRIDGES" for each chain that may drop bridged traffic, and likewise for NAT that would
# stop working. The verdicts are:
#   cuts     the chain drops it, and bridge filtering is still off
#   drops    the chain drops it, and bridge filtering is on
#   unclear  the chain may drop it, or the guests may not need it
# Prints "unread NODE" if the input is incomplete.
# The variables Node, Versions and HasNftablesOption are the arguments of judge_guest_bridges.

NF == 0 { next }
$1 == "@" {
    Source = $2
    HasSource[Source] = 1
    next
}
Source == "guests" && $1 == "nic" { GuestNics[++GuestNicCount] = $0 }
Source == "guests" && $1 == "ipv6" { UsesIpv6 = 1 }
Source == "filtering" { IsFiltered[$0 ~ /ip6tables/ ? 6 : 4] = $0 ~ /:1$/ }
Source == "links" { read_link($2, find_word_after($0, "master")) }
Source == "routing" { IsRouting[$0 ~ /ipv6/ ? 6 : 4] = $0 ~ /:1$/ }
Source == "addresses" { add_address($2, $4) }

END {
    # See get_nftables_option in PVE::Firewall.
    if (HasNftablesOption == 1 && HasSource["proxmox-firewall"]) Versions = ""
    if (HasSource["failure"] || !HasSource["end"]) print "unread", Node
    if (HasSource["end"]) report_hooks()
}

function add_address(name, address,    version) {
    version = is_ipv6(address) ? 6 : 4
    Addresses[name, version] = append_word(Addresses[name, version], address)
}

function read_link(name, master) {
    sub(/[@:].*/, "", name)
    if (/\\ +bridge /) IsBridge[name] = 1
    if (/ vlan_filtering 1/) IsVlanAware[name] = 1
    if (name !~ /^(tap|veth|fwpr|fwln)[0-9]+[ip][0-9]+$/) HasUplink[master] = ++PortCount[master]
    if (IsBridge[name] && name ~ /^vmbr[0-9]+$/) StandardBridges[++StandardBridgeCount] = name
}

# Adds the bridges that a NIC uses while its guest runs (tap_plug in PVE::Network). Open vSwitch does not filter.
function add_guest_nic(record,    fields, bridge, tag, firewall_bridge) {
    split(record, fields, " ")
    bridge = fields[2]
    tag = fields[3]
    firewall_bridge = fields[4]
    if (Addresses[bridge, 6] != "") UsesIpv6 = 1
    if (firewall_bridge != "-") add_ports(firewall_bridge, 2, ALWAYS)
    if (!IsBridge[bridge]) return
    if (tag == 0) add_ports(bridge, 1, ALWAYS)
    else if (IsVlanAware[bridge]) add_ports(bridge, 1, MAYBE) # br_nf_forward_ip skips frames that leave with a tag
    else add_ports(bridge "v" tag, 2, ALWAYS)
}

# EXPOSURE says whether the traffic of these ports reaches the forward hook.
function add_ports(bridge, count, exposure) {
    if (!(bridge in Exposure)) Bridges[++BridgeCount] = bridge
    if (exposure > Exposure[bridge]) Exposure[bridge] = exposure
    PortCount[bridge] += count
}

function report_hooks(    number, version) {
    for (number = 1; number <= GuestNicCount; number++) add_guest_nic(GuestNics[number])
    # A node without guests, such as one that joins, may get them on any standard bridge.
    if (!GuestNicCount)
        for (number = 1; number <= StandardBridgeCount; number++) add_guest_nic("nic " StandardBridges[number] " 0 -")
    judge_mark_setters()

    for (version = 4; version <= 6; version += 2) {
        if (!IsFiltered[version] && !has_word(Versions, version)) continue
        for (number = 1; number <= HookCount; number++)
            if (has_word(Chain[Hooks[number], "versions"], version)) report_hook(Hooks[number], version)
        report_nat(version)
    }
}

function report_hook(chain, version,    number, bridge, dropping, names) {
    for (number = 1; number <= BridgeCount; number++) {
        bridge = Bridges[number]
        if (PortCount[bridge] < 2) continue # its only guest is routed
        dropping = judge_hook(chain, bridge, version)
        if (dropping == ALWAYS) dropping = version == 6 && !UsesIpv6 ? MAYBE : Exposure[bridge]
        sub(/^fwbr.*/, "fwbr+", bridge)
        if (!has_word(names[dropping], bridge)) names[dropping] = append_word(names[dropping], bridge)
    }
    # Future guests need only one bridge. The others may be for storage or corosync.
    if (!GuestNicCount && names[NEVER] != "") return
    if (!GuestNicCount && names[MAYBE] != "") names[ALWAYS] = ""
    print_verdicts(chain, version, names)
}

# NAMES has the bridges that lose their traffic, under ALWAYS and MAYBE.
function print_verdicts(chain, version, names,    place) {
    place = Node ": " chain " (IPv" version "):"
    if (names[ALWAYS] != "") print (IsFiltered[version] ? "drops" : "cuts"), place, names[ALWAYS]
    if (names[MAYBE] != "") print "unclear", place, names[MAYBE]
}

# --- firewall/bridges/rules.awk
# Foreign rules, and their effect on a new TCP or UDP connection between two ports of a bridge. The forward hook sees
# the bridge as both interfaces (br_nf_forward_ip in the kernel). Addresses and ports are unknown.
#   Chain[TABLE " " NAME, FIELD]  policy: accept or drop, for a chain at the forward hook; versions: its IP versions;
#                                 count: the number of its rules; a number: the RULE at that position
#   Hooks[NUMBER]                 the chains at the forward hook. Each of them must accept a packet
#   Rule[RULE, FIELD]             action: accept, drop, return, jump, goto, unknown, or nothing; target: a chain;
#                                 count: the number of its conditions
#   Condition[RULE, NUMBER, FIELD]  kind: see match_value; values: separated by commas; is_negated

BEGIN {
    NEVER = 0
    MAYBE = 1
    ALWAYS = 2
}

function add_hook(chain, policy, versions) {
    Hooks[++HookCount] = chain
    Chain[chain, "policy"] = policy
    Chain[chain, "versions"] = versions
}

function add_rule(chain,    position) {
    position = ++Chain[chain, "count"]
    Chain[chain, position] = ++RuleCount
    return RuleCount
}

function add_condition(rule, kind, values, is_negated,    number) {
    number = ++Rule[rule, "count"]
    Condition[rule, number, "kind"] = kind
    Condition[rule, number, "values"] = values
    Condition[rule, number, "is_negated"] = is_negated
}

# Returns NEVER, MAYBE or ALWAYS, like the next two functions.
function match_value(kind, value, bridge, version) {
    if (value ~ /^@/) return MAYBE # a named set
    if (kind == "bridged") return ALWAYS
    if (kind == "mark") return match_mark(value)
    if (kind == "version") return value == "ipv" version ? ALWAYS : NEVER
    if (kind == "protocol" && value ~ /icmp/) return NEVER
    if (kind == "state" && value == "new") return ALWAYS
    if (kind == "state" && value ~ /^(established|related|invalid|dnat|snat)$/) return NEVER
    if (kind != "interface") return MAYBE
    if (value ~ /[+*]$/) bridge = substr(bridge, 1, length(value) - 1) substr(value, length(value))
    return value == bridge ? ALWAYS : NEVER
}

function match_condition(rule, number, bridge, version,    values, position, result, best) {
    best = NEVER
    for (position = split(Condition[rule, number, "values"], values, ","); position > 0; position--) {
        result = match_value(Condition[rule, number, "kind"], values[position], bridge, version)
        if (result > best) best = result
    }
    return Condition[rule, number, "is_negated"] ? ALWAYS - best : best
}

function match_rule(rule, bridge, version,    number, result, worst) {
    worst = ALWAYS
    for (number = 1; number <= Rule[rule, "count"] && worst != NEVER; number++) {
        result = match_condition(rule, number, bridge, version)
        if (result < worst) worst = result
    }
    return worst
}

# Returns whether a packet may return from the chain, and sets IsPossible["accept"] and IsPossible["drop"].
function walk_chain(chain, bridge, version,    position, rule, action, matched, may_return, may_continue) {
    if (chain in MayReturn) return MayReturn[chain]
    for (position = 1; position <= Chain[chain, "count"]; position++) {
        rule = Chain[chain, position]
        action = Rule[rule, "action"]
        matched = match_rule(rule, bridge, version)
        if (action == "" || matched == NEVER) continue

        may_continue = 0
        if (action == "jump") may_continue = walk_chain(Rule[rule, "target"], bridge, version)
        else if (action == "goto") may_return += walk_chain(Rule[rule, "target"], bridge, version)
        else if (action == "return") may_return = 1
        else if (action == "unknown") IsPossible["accept"] = IsPossible["drop"] = 1
        else IsPossible[action] = 1
        if (matched == ALWAYS && !may_continue) break
    }
    MayReturn[chain] = may_return || position > Chain[chain, "count"]
    return MayReturn[chain]
}

# Returns whether a chain at the forward hook drops the connection: NEVER, MAYBE or ALWAYS.
function judge_hook(chain, bridge, version) {
    split("", IsPossible)
    split("", MayReturn)
    if (walk_chain(chain, bridge, version)) IsPossible[Chain[chain, "policy"]] = 1
    if (!IsPossible["drop"]) return NEVER
    return IsPossible["accept"] ? MAYBE : ALWAYS
}

# --- firewall/bridges/iptables.awk
# Reads the output of iptables-save and ip6tables-save into the arrays of rules.awk.

Source ~ /^ip6?tables/ {
    if (/^[*]/) Table = Source " -t " substr($1, 2)
    if (/^:/) Chain[Table " " substr($1, 2), "count"] = 0
    if ($1 == ":FORWARD") add_hook(Table " FORWARD", tolower($2), Source ~ /^ip6/ ? 6 : 4)
    if ($1 == "-A") read_iptables_rule(add_rule(Table " " $2))
}

function read_iptables_rule(rule,    field, option, module, is_negated) {
    gsub(/\\./, "")
    gsub(/"[^"]*"/, "TEXT")
    for (field = 3; field <= NF; field++) {
        option = $field
        if (option == "-j" || option == "-g") break
        if (option == "-m") module = $(++field)
        else if (option == "--comment") field++
        else if (option == "--mark" && module == "mark") add_condition(rule, "mark", $(++field), is_negated)
        else if (option == "-i" || option == "-o") add_condition(rule, "interface", $(++field), is_negated)
        else if (option == "-p") add_condition(rule, "protocol", $(++field), is_negated)
        else if (option ~ /^--(ct)?state$/) add_condition(rule, "state", tolower($(++field)), is_negated)
        else if (option == "--physdev-is-bridged") add_condition(rule, "bridged", option, is_negated)
        else if (option != "!") add_condition(rule, "unknown", "-")
        is_negated = option == "!"
    }
    Rule[rule, "target"] = Table " " $(field + 1)
    Rule[rule, "action"] = get_iptables_action(option, $(field + 1))
    if (/ -j (H?MARK|NFQUEUE|TPROXY)( |$)| --restore-mark/) add_mark_setter(rule, find_word_after($0, "--set-xmark"))
}

function get_iptables_action(option, target) {
    # This chain accepts no connection that a guest opens (generate_tap_rules_direction in PVE::Firewall).
    if (target == "" || target == "PVEFW-FORWARD") return ""
    if ((Table " " target, "count") in Chain) return option == "-g" ? "goto" : "jump"
    if (target ~ /^(ACCEPT|DROP|RETURN)$/) return tolower(target)
    if (target == "REJECT") return "drop"
    if (target ~ /^(LOG|NFLOG|MARK|CONNMARK|TCPMSS|CHECKSUM|CLASSIFY|DSCP|TOS|TTL|HL|SET)$/) return ""
    return "unknown"
}

# --- firewall/bridges/nftables.awk
# Reads the output of "nft list ruleset" into the arrays of rules.awk.

Source == "nft" {
    if (/^table /) read_nft_table($2, $3)
    else if (/^\tflags .*dormant/) TableVersions = ""
    else if (/^\tchain /) ChainName = $2
    else if (/^\t}/) ChainName = ""
    else if (ChainName != "" && TableVersions != "") read_nft_line(Table " " ChainName)
    if (/meta mark set / && !is_saved_nft_chain()) read_nft_mark_setter(simplify_nft_rule($0))
}

function read_nft_table(family, name) {
    Table = "nft " family " " name
    SavedTable = family "tables-nft -t " name
    TableVersions = ""
    if (family == "ip") TableVersions = "4"
    if (family == "ip6") TableVersions = "6"
    if (family == "inet" && name != "proxmox-firewall") TableVersions = "4 6"
}

# nft also lists the chains of iptables-nft, but cannot show all of their conditions.
function is_saved_nft_chain() {
    return (SavedTable " " ChainName, "count") in Chain
}

# The value is a constant, or the old mark combined with one, as in "meta mark & 0xff04ffff | 0x00040000".
function read_nft_mark_setter(text,    rule, value) {
    rule = add_rule("mark setters")
    # In the families bridge and netdev, an interface is a bridge port.
    if (TableVersions != "") read_nft_rule(rule, substr(text, 1, index(text, "meta mark set ") - 1))
    sub(/.*meta mark set (meta mark (& 0x[0-9a-f]+ )?[|^] )?/, "", text)
    value = get_first_word(text)
    add_mark_setter(rule, value)
}

function read_nft_line(chain) {
    if ($1 != "type") {
        expand_nft_rule(chain, simplify_nft_rule($0))
    } else if (/ hook forward / && !is_saved_nft_chain()) {
        add_hook(chain, $0 ~ /policy drop/ ? "drop" : "accept", TableVersions)
    }
}

# Removes quotes and statements without an effect, and makes one word of each list of values.
function simplify_nft_rule(text) {
    gsub(/(comment|prefix) "[^"]*"|counter packets [0-9]+ bytes [0-9]+/, "", text)
    gsub(/["{}]/, "", text)
    gsub(/, /, ",", text)
    gsub(/meta mark & 0x[0-9a-f]+ == /, "meta mark ", text)
    return text
}

# Adds the rule, or one rule for each element of its verdict map.
function expand_nft_rule(chain, text,    parts, elements, count, number) {
    if (split(text, parts, / vmap /) != 2 || parts[2] ~ /^@/) return read_nft_rule(add_rule(chain), text)
    count = split(parts[2], elements, ",")
    for (number = 1; number <= count; number++) {
        sub(/ : /, " ", elements[number])
        read_nft_rule(add_rule(chain), parts[1] " " elements[number])
    }
}

function read_nft_rule(rule, text,    words, count, position, word, kind, is_negated) {
    count = split(text, words, " ")
    for (position = 1; position <= count; position++) {
        word = words[position]
        Rule[rule, "action"] = get_nft_action(word)
        if (Rule[rule, "action"] != "") break

        # A concatenation, a mask, a map or a route lookup gives the same words another meaning.
        kind = text ~ / [.&|\/!] |map |fib / ? "unknown" : get_nft_condition_kind(word)
        if (kind == "mark" && (words[position - 1] != "meta" || words[position + 1] == "set")) kind = "unknown"
        if (kind != "unknown") {
            is_negated = words[position + 1] == "!="
            position += 1 + is_negated
            add_condition(rule, kind, words[position], is_negated)
        } else if (word ~ /^icmp(v6)?$/ && words[position + 1] == "type") {
            add_condition(rule, "protocol", word)
        } else if (word !~ /^(meta|ct|log)$/) {
            add_condition(rule, "unknown", "-")
        }
    }
    Rule[rule, "target"] = Table " " words[position + 1]
}

function get_nft_condition_kind(word) {
    if (word ~ /^[io]if(name)?$/) return "interface"
    if (word == "state" || word == "status") return "state"
    if (word ~ /^(l4proto|protocol|nexthdr)$/) return "protocol"
    if (word == "mark") return "mark"
    return word == "nfproto" ? "version" : "unknown"
}

function get_nft_action(word) {
    if (word ~ /^(accept|drop|return|jump|goto)$/) return word
    if (word == "reject") return "drop"
    return word ~ /^(vmap|queue|xt)$/ ? "unknown" : ""
}

# --- firewall/bridges/marks.awk
# Packet marks. A rule that tests a mark cannot match if no rule that sets one of its bits matches guest traffic.
# A mark that no known rule sets stays unknown, because ebtables or tc may set it.
#   MarkSetters[NUMBER]  the rules that set a mark; Rule[RULE, "mark"] has its bits, and "reaches_guests" the result

# VALUE is "0xHEX[/MASK]". Anything else, such as a copy of the connection'\''s mark, can set any bit.
function add_mark_setter(rule, value) {
    MarkSetters[++MarkSetterCount] = rule
    Rule[rule, "mark"] = format_mark_bits(value ~ /^0x/ ? value : "0xffffffff")
    Rule[rule, "reaches_guests"] = 1
}

function format_mark_bits(value) {
    sub(/\/.*/, "", value)
    return format_binary(parse_hex(substr(value, 3)), 32)
}

# A packet keeps its mark from one bridge to the next, so each guest bridge counts.
function judge_mark_setters(    setter, rule, number, may_match) {
    for (setter = 1; setter <= MarkSetterCount; setter++) {
        rule = MarkSetters[setter]
        may_match = 0
        for (number = 1; number <= BridgeCount; number++)
            if (match_rule(rule, Bridges[number], 4) || match_rule(rule, Bridges[number], 6)) may_match = 1
        Rule[rule, "reaches_guests"] = may_match
    }
}

# Returns NEVER or MAYBE.
function match_mark(value,    setter, rule, is_set_elsewhere) {
    if (value !~ /^0x[0-9a-f]+(\/|$)/) return MAYBE
    for (setter = 1; setter <= MarkSetterCount; setter++) {
        rule = MarkSetters[setter]
        if (!share_bit(Rule[rule, "mark"], format_mark_bits(value))) continue
        if (Rule[rule, "reaches_guests"]) return MAYBE
        is_set_elsewhere = 1
    }
    return is_set_elsewhere ? NEVER : MAYBE
}

function share_bit(bits, other_bits,    position) {
    for (position = 1; position <= 32; position++)
        if (substr(bits, position, 1) substr(other_bits, position, 1) == "11") return 1
    return 0
}

# --- firewall/bridges/nat.awk
# Source NAT for guests whose NIC has firewall=1. With bridge filtering, conntrack first sees their connections on the
# NIC'\''s own bridge, and decides against NAT there, unless that bridge has its own conntrack zone (Proxmox VE manual,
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

# Returns whether the guests on this bridge depend on NAT: NEVER, MAYBE or ALWAYS. NETWORKS are the node'\''s addresses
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
'

# need_open_bridges VERDICTS: requires that this output of judge_guest_bridges shows no guests that would be cut off.
need_open_bridges() {
    warn_of_bridge_verdicts "$1"
    cutting_chains=$(select_bridge_verdicts cuts "$1")
    if [ -z "$cutting_chains" ]; then return 0; fi
    need_failed --fault 'bridges.cut' 'this change turns on bridge filtering, and foreign FORWARD or NAT rules would then cut off the guests' "$(advise_on_chains "$cutting_chains")" '' "$cutting_chains"
}

# need_open_bridges_for_sysctl KEY 4|6: requires that setting the key, which filters that IP version, cuts off no guest.
need_open_bridges_for_sysctl() {
    is_testing_changes || return 0
    if [ "$(sysctl -n -e "$1")" = 1 ]; then return 0; fi
    need_open_bridges "$(judge_guest_bridges "$node" "$2" 0)"
}

# judge_bridges_for_join NFTABLES: sets $wrong and $wrong_do if the cluster's enabled firewall would cut off this node's
# guests. NFTABLES is that option in the cluster's host.fw for this node. A described one comes too late: pve-firewall
# never turns bridge filtering off again.
judge_bridges_for_join() {
    join_verdicts=$(judge_guest_bridges "$node" '4 6' "$1")
    if [ "$phase" = want ]; then warn_of_bridge_verdicts "$join_verdicts"; fi
    cutting_chains=$(select_bridge_verdicts cuts "$join_verdicts")
    if [ -z "$cutting_chains" ]; then return 0; fi
    wrong="the cluster's firewall turns on bridge filtering, and foreign FORWARD or NAT rules would then cut off this node's guests: $cutting_chains" wrong_do=$(advise_on_chains "$cutting_chains")
}

# advise_on_chains SUBJECTS: prints how to keep the guests online, for this output of select_bridge_verdicts.
advise_on_chains() {
    {
        if printf '%s\n' "$1" | tr ';' '\n' | grep -v -F -e ': NAT for ' >/dev/null; then
            printf '%s\n' 'Accept each listed bridge in that chain, and make the rule persistent. With Docker, use the listed program as in: iptables -I DOCKER-USER -i vmbr0 -o vmbr0 -j ACCEPT. Such a rule for fwbr+ (NICs with firewall=1) can bypass the guests'\'' own firewalls; set the chain'\''s policy to ACCEPT instead.'
        fi
        case $1 in *': NAT for '*) printf '%s\n' 'NAT needs its own conntrack zone for NICs with firewall=1. Add this rule on the listed node, and make it persistent: iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1. For IPv6, use ip6tables.' ;; esac
    } | paste -s -d ' ' -
}

# warn_of_bridge_verdicts VERDICTS: warns of the verdicts that refuse nothing.
warn_of_bridge_verdicts() {
    unclear_chains=$(select_bridge_verdicts unclear "$1")
    unread_nodes=$(select_bridge_verdicts unread "$1")
    if [ -n "$unclear_chains" ]; then note_warning "with bridge filtering, foreign FORWARD or NAT rules may cut off guests on these bridges: $unclear_chains"; fi
    case $unclear_chains in *': NAT for '*) note_warning 'NAT needs its own conntrack zone for NICs with firewall=1. Add this rule on the listed node, and make it persistent: iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1. For IPv6, use ip6tables.' ;; esac
    if [ -n "$unread_nodes" ]; then
        note_warning "cannot read the FORWARD rules of these nodes, so test the network of their guests: $unread_nodes"
        note_failed_queries
    fi
}

# select_bridge_verdicts PATTERN VERDICTS: prints the subjects of the matching verdicts, on one line.
select_bridge_verdicts() {
    printf '%s\n' "$2" | awk -v pattern="^($1) " 'sub(pattern, "") { printf "%s%s", (count++ ? "; " : ""), $0 }'
}

# judge_guest_bridges NODE VERSIONS NFTABLES: prints the output of firewall/bridges/main.awk for this node or another
# member. VERSIONS lists the IP versions to be filtered, and NFTABLES is the value of that option in its host.fw.
judge_guest_bridges() {
    {
        echo '@ guests'
        list_guest_nics "$1"
        try_query query_bridges "$1"
    } | awk -v Node="$1" -v Versions="$2" -v HasNftablesOption="$3" "$awk_addresses$awk_bridge_filter" ||
        echo "unread $1"
}

# list_guest_nics NODE: prints "nic BRIDGE TAG FIREWALL-BRIDGE" for each NIC of the node's guests, with 0 and "-" for
# none, and "ipv6" if a guest's configuration has such an address. Templates never run.
list_guest_nics() {
    print_guest_lines "/etc/pve/nodes/$1"/qemu-server/*.conf "/etc/pve/nodes/$1"/lxc/*.conf |
        awk "$awk_properties$awk_guests"'
            Section != "-" { next }
            Key == "template" { is_template[GuestId] = is_true($0) }
            Key !~ /^(net|ipconfig)[0-9]+$/ || is_true(get_property($0, "link_down")) { next }
            get_property($0, "ip6") ~ /:/ { records[GuestId] = records[GuestId] "ipv6\n" }
            get_property($0, "bridge") != "" {
                tag = get_property($0, "tag") + 0
                firewall_bridge = is_true(get_property($0, "firewall")) ? "fwbr" GuestId "i" substr(Key, 4) : "-"
                records[GuestId] = records[GuestId] "nic " get_property($0, "bridge") " " tag " " firewall_bridge "\n"
            }
            END { for (guest in records) if (!is_template[guest]) printf "%s", records[guest] }' | sort
}

# query_bridges NODE: runs the program of print_bridge_query on this node or another member.
query_bridges() {
    if [ "$1" = "$node" ]; then
        sh -c "$(print_bridge_query)" </dev/null
    else
        queried_address=$(get_member_address "$1")
        if [ -n "$queried_address" ]; then ssh_to "$1=$queried_address" "$(print_bridge_query)"; fi
    fi
}

# print_bridge_query: prints a program that shows a node's bridges and rules. Both backends of iptables can have rules
# at once, because pve-firewall.service selects the legacy one only when it starts.
print_bridge_query() {
    cat <<'END'
has() { command -v "$1" >/dev/null; }
part() { printf '\n@ %s\n' "$1"; shift; "$@" || { status=$?; printf '\n@ failure\n'; }; }
part links ip -d -o link show
part addresses ip -o address show scope global
echo '@ routing'
grep -s -H -e . /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding
echo '@ filtering'
grep -s -H -e . /proc/sys/net/bridge/bridge-nf-call-iptables /proc/sys/net/bridge/bridge-nf-call-ip6tables
for tool in iptables ip6tables; do
    if has "$tool-legacy-save"; then
        part "$tool-legacy" "$tool-legacy-save"
    elif has "$tool-save"; then
        part "$tool" "$tool-save"
    fi
    if has "$tool-nft-save"; then part "$tool-nft" "$tool-nft-save"; fi
done
if has nft; then part nft nft list ruleset; fi
if [ -x /usr/libexec/proxmox/proxmox-firewall ]; then echo '@ proxmox-firewall'; fi
echo '@ end'
exit "${status:-0}"
END
}

