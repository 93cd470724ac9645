# Prints the commands that turn the running state into the wanted state.
#
# Input: the running state lines, a line "wanted", and the wanted state lines.
# Variable Ours: the described interfaces.
#
# Besides the wanted lines that are not in effect, it prints commands that delete
#   - an address that is wanted with another prefix length, or without a lifetime;
#   - the addresses of a port, unless they are wanted too, and those of a link that is to be down with no address;
#   - a second copy of a wanted routing rule.

BEGIN { IsWantedPart = WantedCount = RuleCount = DownCount = 0 }

$0 == "wanted" { IsWantedPart = 1; next }
NF {
    parse_state_line($0, Item)
    if (IsWantedPart) record_wanted(Item)
    else record_running(Item)
}

END {
    compare_all_wanted()
    print_addresses_of_down_links()
    print_duplicate_rules()
}

function record_running(item,    name, essence) {
    name = item["interface"]
    essence = get_essence(item)
    Exists[name] = Running[essence, has_lifetime(item)] = 1
    if (is_link_item(item, "vlan_filtering") && item["value"] == "1") IsVlanAware[name] = 1
    if (item["kind"] == "route") Running[get_route_path(item), 0] = 1
    if (item["kind"] == "rule") {
        Rule[++RuleCount] = item["text"]
        RuleEssence[item["text"]] = essence
    }
    if (item["kind"] == "address") {
        Addresses[name] = append_word(Addresses[name], get_written_address(item))
        Address[name, item["address"]] = get_written_address(item)
        if (has_word(item["text"], "peer")) HasPeer[name, item["address"]] = 1
    }
}

function record_wanted(item) {
    Wanted[++WantedCount] = item["text"]
    if (item["kind"] == "address") IsWantedAddress[item["interface"], get_written_address(item)] = 1
}

function compare_all_wanted(    i, item) {
    for (i = 1; i <= WantedCount; i++) {
        parse_state_line(Wanted[i], item)
        compare_wanted(item)
    }
}

function compare_wanted(item,    name) {
    name = item["interface"]
    if (item["kind"] == "rule") WantedRule[item["text"]] = WantedRuleEssence[get_essence(item)] = 1
    if (item["kind"] == "address") WantsAddress[name] = 1
    if (is_link_item(item, "down")) DownLink[++DownCount] = name

    if (!is_in_effect(item)) {
        if (item["kind"] == "address" && ((name, item["address"]) in Address))
            print "ip address del", Address[name, item["address"]], "dev", name
        if (can_be_applied(item)) print item["text"]
    }
    if (is_link_item(item, "master")) print_address_deletions(name)
}

function is_in_effect(item,    essence) {
    if (item["kind"] == "rule") return item["text"] in RuleEssence
    # A bridge that does not exist yet filters no VLANs, and old versions of ip do not print this setting.
    if (is_link_item(item, "vlan_filtering") && item["value"] == "0") return !(item["interface"] in IsVlanAware)
    # A permanent address satisfies a wanted lease, but not the other way round.
    essence = get_essence(item)
    if (((essence, 0) in Running) || ((essence, has_lifetime(item)) in Running)) return 1
    # With a peer, an address has no network of its own, so its prefix length does not matter.
    return item["kind"] == "address" && !has_word(item["text"], "peer") &&
        ((item["interface"], item["address"]) in HasPeer)
}

# The state of an interface that has disappeared, such as that of a stopped guest, is no longer wanted.
function can_be_applied(item,    name) {
    name = item["interface"]
    return name == "" || (name in Exists) || (item["kind"] != "sysctl" && has_word(Ours, name))
}

# Returns the line without the attributes that the kernel or the network manager may choose.
function get_essence(item,    text) {
    text = item["text"]
    gsub(/ (brd|scope|proto|src|pref|metric|valid_lft|preferred_lft|expires) [^ ]+| (onlink|nodad)/, "", text)
    return text
}

# Returns a route in the form in which it is described: without tuning such as "mtu 1300".
function get_route_path(item,    text) {
    text = get_essence(item)
    if (item["table"] != "" || has_word(text, "nexthop") || !match(text, / dev [^ ]+/)) return text
    return substr(text, 1, RSTART + RLENGTH - 1)
}

function has_lifetime(item) {
    return has_word(item["text"], "valid_lft")
}

function get_written_address(item,    word) {
    split(item["text"], word, " ")
    return word[4]
}

function print_address_deletions(name,    address, count, i) {
    if (!(name in Addresses)) return
    count = split(Addresses[name], address, " ")
    for (i = count; i > 0; i--)
        if (!((name, address[i]) in IsWantedAddress)) print "ip address del", address[i], "dev", name
}

function print_addresses_of_down_links(    i) {
    for (i = 1; i <= DownCount; i++)
        if (!(DownLink[i] in WantsAddress)) print_address_deletions(DownLink[i])
}

# A hook that adds a rule without a priority adds another copy each time it runs, with
# the next free priority (fib_default_rule_pref in the kernel).
function print_duplicate_rules(    i, rule) {
    for (i = 1; i <= RuleCount; i++) {
        rule = Rule[i]
        if (!(RuleEssence[rule] in WantedRuleEssence) || (rule in WantedRule) || has_word(rule, "proto")) continue
        sub(/ rule add /, " rule del ", rule)
        print rule
    }
}
