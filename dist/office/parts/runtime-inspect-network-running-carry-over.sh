# --- The running state that is carried over a network change
# A state line is the command that creates one link attribute, address, route, rule or kernel setting. A floating
# address belongs to a failover service. The first word of each input line tells awk its source. The files:
#   $switch/old, $switch/new       the network files before and after the change
#   $switch/before, $switch/state  the state lines of the running and of the described network
#   /run/pvegen/$cluster.ran       the state lines from before pvegen's first network change, until the next boot
#   $state_dir/links               "NAME down" and "NAME mtu SIZE" from that time

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_floating='
# --- network/running/floating.awk
# Copies the running state lines, except for floating addresses: those that
# keepalived, ucarp or Pacemaker give to whichever node is up. Another node may
# hold such an address by the time we would restore it.
#
# Each input line starts with a tag; the running lines come last:
#   failover LINE   a line of the configuration of one of those programs
#   files LINE      a line of the network configuration
#   running LINE    a state line

$1 == "files" && $2 == "ucarp-vip" { IsUcarpAddress[parse_address($3)] = 1 }
$1 == "files" || $1 == "failover" { record_mentions($1, strip_tag($0)) }
$1 == "running" {
    parse_state_line(strip_tag($0), Item)
    if (Item["kind"] != "address" || !is_floating(Item["address"])) print Item["text"]
}

function is_floating(address) {
    return (address in IsUcarpAddress) || (is_mentioned("failover", address) && !is_mentioned("files", address))
}
'
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_carry_over='
# --- network/running/carry_over.awk
# Prints the state lines that must still be in effect after a network change,
# although nobody has described them. They are rewritten for the interface that
# has the address afterwards (heirs.awk). Two kinds of state are let go: what only
# the old files configure, and what returns by itself (leases, routes of daemons).
#
# Variable Ours: the described interfaces.
# Each input line starts with a tag. The tags come in this order:
#   described LINE    a described state line; a rollback has none
#   old LINE          a line of the files that the change replaces
#   new LINE          a line of the files that replace them
#   files LINE        a line of the whole present network configuration
#   stacked NAME...   interfaces that sit on top of a described one
#   replaced ADDRESS  an address that a described one replaces
#   running LINE      a state line from before the change
#   original LINE     in a rollback: a state line from before pvegen'\''s first network change
#
# Besides the fields that heirs.awk lists, Described[NAME, FIELD] has has_ipv6, has_mtu and each described CIDR.

BEGIN { IsApply = HasDescribedMtu = RunningCount = OriginalCount = 0 }

{ Text = strip_tag($0) }
$1 == "described" && NF > 1 { read_described(Text) }
$1 == "old" || $1 == "new" || $1 == "files" { record_mentions($1, Text); record_route_commands($1, Text) }
$1 == "stacked" { record_stacked(Text) }
$1 == "replaced" { IsReplaced[parse_address($2)] = 1 }
$1 == "running" { read_running(Text) }
$1 == "original" { Original[++OriginalCount] = Text }

END { print_carried_state() }

function read_described(text,    item) {
    parse_state_line(text, item)
    record_described(item)
    IsApply = 1
    if (item["kind"] == "address") Described[item["interface"], item["cidr"]] = 1
    if (item["kind"] == "address" && is_ipv6(item["address"])) Described[item["interface"], "has_ipv6"] = 1
    if (item["kind"] == "route" && !item["is_gateway"]) HasDescribedRoute[item["cidr"]] = 1
    # A bridge follows the MTU of its ports (br_mtu_auto_adjust in the kernel), so a described MTU is set again.
    if (is_link_item(item, "mtu")) {
        Described[item["interface"], "has_mtu"] = HasDescribedMtu = 1
        print text
    }
    # ifupdown2 cannot add a gateway while another interface still has it (_add_delete_gateway in addons/address.py).
    if (item["is_gateway"]) {
        HasDescribedGateway[item["family"]] = 1
        print text (item["family"] == "-4" ? " onlink" : "")
    }
}

# Records each "ip route add DESTINATION via ROUTER dev NAME" in a line of a file.
function record_route_commands(source, line,    command, word) {
    line = squeeze_spaces(strip_trailing_comment(line))
    while (match(line, / route (add|replace) [^;&|]*/)) {
        command = substr(line, RSTART, RLENGTH)
        line = substr(line, RSTART + RLENGTH)
        split(command, word, " ")
        HasRouteCommand[source, word[3] == "default" ? word[3] : parse_cidr(word[3], ""),
            parse_address(find_word_after(command, "via")), find_word_after(command, "dev")] = 1
    }
}

function record_stacked(names) {
    for (; names != ""; names = drop_first_word(names))
        if (!is_ours(get_first_word(names))) IsStacked[get_first_word(names)] = 1
}

function read_running(text,    item, name) {
    Running[++RunningCount] = text
    parse_state_line(text, item)
    name = item["interface"]
    IsRunning[get_identifying_word(item)] = 1
    if (item["kind"] == "address") record_present_address(name, item["address"])
    if (item["kind"] == "address" && item["is_lease"] && !is_ipv6(item["address"])) HasLease[name] = 1
    if (item["kind"] == "vlan") IsStacked[name] = 1
    if (is_link_item(item, "master")) IsPort[name] = 1
    if (is_link_item(item, "up")) IsUp[name] = 1
}

function print_carried_state(    i, item) {
    for (i = 1; i <= RunningCount; i++) {
        parse_state_line(Running[i], item)
        if (item["kind"] == "link") carry_link(item)
        else if (item["kind"] == "sysctl") carry_sysctl(item)
        else if (item["kind"] == "rule") carry_rule(item)
        else if (item["kind"] == "route") carry_route(item)
        else if (item["kind"] == "address") carry_address(item)
        else if (item["kind"] == "neighbour" && !is_rolled_back(item) && !is_let_go(item)) print_for_heirs(item["text"])
    }
    for (i = 1; i <= OriginalCount; i++) {
        parse_state_line(Original[i], item)
        if (is_restored_by_rollback(item)) print item["text"]
    }
}

function is_ours(name) {
    return name != "" && has_word(Ours, name)
}

# A rollback returns the described interfaces to their original state, not to their present one.
function is_rolled_back(item) {
    return !IsApply && is_ours(item["interface"])
}

function is_let_go(item) {
    return item["is_dynamic"] || is_only_in_old_files(get_identifying_word(item))
}

function is_only_in_old_files(word) {
    return is_mentioned("old", word) && !is_mentioned("new", word)
}

function print_for_heirs(text,    word, count, i, line) {
    count = split(text, word, " ")
    line = word[1]
    for (i = 2; i <= count; i++) line = line " " (word[i - 1] == "dev" ? find_heir(word[i]) : word[i])
    print line
}

# State from before the first change that no file configures.
function is_restored_by_rollback(item,    word) {
    if (!is_ours(item["interface"])) return is_link_item(item, "down") && (item["interface"] in IsHeldDown)
    if (has_word("sysctl link vlan", item["kind"])) return 1
    word = get_identifying_word(item)
    if (!(word in IsRunning) || item["is_dynamic"]) return 0
    # A file that mentions the same address probably does so for another purpose in these cases.
    if (has_word(item["text"], "lladdr") || item["table"] != "") return 1
    if (item["family"] == "-4" && (item["metric"] != "" || item["is_gateway"])) return 1
    # The present files do not count if they are the ones that the rollback replaces.
    return !is_mentioned("new", word) && (!is_mentioned("files", word) || is_mentioned("old", word))
}

# --- network/running/carry_routes.awk
# Part of carry_over.awk: addresses, routes and routing rules.

function carry_address(item,    name, address) {
    name = item["interface"]
    address = item["address"]
    if (is_rolled_back(item)) return
    if ((address in Holder) || (is_ours(name) && (address in IsReplaced))) {
        # While it replaces one address, ifupdown2 may lose another that its cache still has (addr_add in nlcache.py).
        if ((name, item["cidr"]) in Described) print item["text"]
    } else if (!is_let_go(item)) {
        print_for_heirs(item["text"])
    }
}

function carry_route(item,    text) {
    if (is_rolled_back(item) && !is_added_by_remaining_command(item)) return
    if (item["is_gateway"] && is_ours(item["interface"]) && is_superseded_gateway(item)) return
    if ((item["cidr"] in HasDescribedRoute) && item["table"] == "") return
    if (is_let_go(item)) return
    text = item["text"]
    if (is_only_in_old_files(parse_address(find_word_after(text, "src")))) text = drop_pair(text, "src")
    print_for_heirs(text)
}

# A rule is let go together with the interface or source address that it matches.
function carry_rule(item,    text) {
    text = item["text"]
    if (item["is_dynamic"] || is_only_in_old_files(parse_address(find_word_after(text, "from")))) return
    if (is_only_in_old_files(find_word_after(text, "iif")) || is_only_in_old_files(find_word_after(text, "oif"))) return
    print text
}

# The hook of another interface may add a route on one of ours. That hook does not run again in a rollback.
function is_added_by_remaining_command(item,    route) {
    if (item["router"] == "" || !is_mentioned("new", item["interface"])) return 0
    route = item["cidr"] SUBSEP item["router"] SUBSEP item["interface"]
    if (("new", route) in HasRouteCommand) return 1
    return (("files", route) in HasRouteCommand) && !(("old", route) in HasRouteCommand)
}

# The described gateway replaces the preferred default route, which ip lists first, and
# the default route of a lease ends with the lease. Only fallback routes, which have a
# metric, are carried over. Must be called once for each default route, in order.
function is_superseded_gateway(item,    family, name, is_first, is_first_of_interface) {
    family = item["family"]
    name = item["interface"]
    is_first = !(family in SeenGateway)
    is_first_of_interface = !((family, name) in SeenGateway)
    SeenGateway[family] = SeenGateway[family, name] = 1

    if (item["metric"] == "") return 1
    if (family == "-4" && is_first_of_interface && (name in HasLease)) return 1
    # Every IPv6 route has a metric, 1024 by default. One with another metric that no file has was added as a fallback.
    if (family == "-6" && item["metric"] != 1024 && !is_mentioned("files", get_identifying_word(item))) return 0
    return is_first && (family in HasDescribedGateway)
}

# --- network/running/carry_links.awk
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

# An unusual MTU stays, and the heir gets it too. Stacked interfaces follow their parent'\''s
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
'

# print_restorable_state: prints the running network and its kernel settings as state lines, without floating addresses.
print_restorable_state() {
    {
        grep -r -s -h -e '' /etc/keepalived /etc/ucarp /etc/default/ucarp /var/lib/pacemaker/cib/cib.xml |
            sed 's/^/failover /'
        network_text | sed 's/^/files /'
        { print_running_state && print_kernel_settings; } | sed 's/^/running /'
    } | awk "$awk_common$awk_state_lines$awk_mentions$awk_floating"
}

# print_carried_state: prints the undescribed state lines that must still be in effect after the staged network change.
print_carried_state() {
    {
        sed 's/^/described /' "$switch/state"
        grep -r -h -e '' "$switch/old" | sed 's/^/old /'
        print_new_lines | sed 's/^/new /'
        network_text | sed 's/^/files /'
        for name in $network_interfaces; do echo "/sys/class/net/$name"/upper_*; done |
            sed 's/[^ ]*upper_//g; s/^/stacked /'
        if [ "$call" = apply ]; then new_network addresses | sed 's/^/replaced /; s/=.*//'; fi
        sed 's/^/running /' "$switch/before"
        if [ "$call" = rollback ]; then print_original_state | sed 's/^/original /'; fi
    } 2>/dev/null |
        awk -v Ours="$network_interfaces" "$awk_common$awk_state_lines$awk_heirs$awk_mentions$awk_carry_over"
}

# print_new_lines: prints the lines of the staged files. A rollback omits the addresses and routes that have no effect
# in etcnet's files because of a trailing comment: if they were in effect originally, they were added manually.
print_new_lines() {
    ineffective='^$'
    if [ "$call" = rollback ]; then ineffective='^[^:]*/ipv[46](address|route):.*[[:blank:]]#'; fi
    grep -r -H -e '' "$switch/new" | grep -v -E -e "$ineffective" | cut -d : -f 2-
}

# print_original_state: prints the state lines from before pvegen's first network change (see save_old_network), except
# for the link attributes that the original files set.
print_original_state() {
    grep -s -v -E -e '^ip link .* (up|down|mtu|master|vlan|vlan_filtering|bond)( |$)' "/run/pvegen/$cluster.ran"
    # Classic ifupdown does not reset an MTU that has been removed from its file.
    configured=$(print_configured_mtus "$switch/new" | tr '\n' ' ')
    print_original_mtus | while read -r name size; do
        is_word "$name" "$configured" || printf 'ip link set %s %s\n' "$name" "$size"
    done
    grep -s ' down$' "$state_dir/links" | sed 's/^/ip link set /'
}

# print_original_mtus: prints "NAME mtu SIZE" for the interfaces before pvegen's first network change. Scripts up to
# 0.4.0 did not always record them. A NIC whose MTU our files set then gets the default, as it would at the next boot.
print_original_mtus() {
    if grep -s ' mtu ' "$state_dir/links"; then return 0; fi
    for name in $(print_configured_mtus "$switch/old"); do
        if [ -d "/sys/class/net/$name/bridge" ] || [ -d "/sys/class/net/$name/bonding" ]; then continue; fi
        if [ -e "/sys/class/net/$name" ] && [ ! -e "/proc/net/vlan/$name" ]; then printf '%s mtu 1500\n' "$name"; fi
    done
}

