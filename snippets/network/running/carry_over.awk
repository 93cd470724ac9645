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
#   original LINE     in a rollback: a state line from before pvegen's first network change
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
