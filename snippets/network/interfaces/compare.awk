# Compares two files before a node changes from etcnet to ifupdown2 (update.sh).
#
#   awk "$program" - FILE...
#
# The standard input is the running network, converted to stanzas. The operands are the files that the administrator
# provides. Each side is reduced to a set of facts such as "vmbr0 mtu 9000", and each difference is printed as one line.
# The text of a fact must stay stable: the comment "# REVIEWED: FACT" accepts a difference.
#
#   Running, Provided       the two parsed files
#   Has[file, fact]         true if the file states the fact
#   Fact[file, n]           its facts in order; FactCount[file] is their number
#   Lowers[file, name]      the ports or the parent of an interface
#   HasVlan[file, name, n]  true if the bridge passes this VLAN
#   IsBondMember[name]      true for a member of a running bond
#   Manual[n], ManualCount  the items that the conversion leaves to the administrator
#   Reviewed[fact]          true if the administrator has accepted the difference

BEGIN {
    Running = create_file()
    Provided = create_file()
}

{ read_note(squeeze_spaces($0), is_standard_input()) }
!is_standard_input() { read_line(Provided, $0, FILENAME); next }
!is_comment($0)      { read_line(Running, $0, "") }

END {
    collect_facts(Running)
    collect_facts(Provided)
    print_differences()
}

function read_note(text, is_running) {
    if (is_running && sub(/^# MANUAL: /, "", text)) Manual[++ManualCount] = text
    else if (sub(/^# ?REVIEWED: /, "", text)) Reviewed[text] = 1
}

function add_fact(file, fact) {
    if ((file, fact) in Has) return
    Has[file, fact] = 1
    Fact[file, ++FactCount[file]] = fact
}

function add_fact_for_each(file, prefix, words) {
    for (; words != ""; words = drop_first_word(words))
        if (get_first_word(words) != "none") add_fact(file, prefix " " get_first_word(words))
}

function collect_facts(file,    lines, count, i, type) {
    count = select_lines(file, "iface option hook", lines)
    for (i = 1; i <= count; i++) {
        type = Line[lines[i], "type"]
        if (type == "iface") collect_stanza_facts(file, lines[i])
        else if (type == "option") collect_option_facts(file, get_last_setting(lines[i]))
        else if (has_word("up post-up", Line[lines[i], "keyword"])) collect_hook_facts(file, lines[i])
    }
    collect_boot_facts(file)
}

# The names PARENT.ID and vlanID imply the options of a VLAN.
function collect_stanza_facts(file, stanza,    name, id, parent) {
    id = parent = name = Stanza[stanza, "name"]
    add_fact(file, name " iface")
    if (Stanza[stanza, "method"] == "dhcp") add_fact(file, name " " Stanza[stanza, "family"] " dhcp")
    if (name !~ /([.]|^vlan)[0-9]+$/) return
    sub(/^(.*[.]|vlan)/, "", id)
    add_fact(file, name " vlan-id " id)
    if (sub(/[.][0-9]+$/, "", parent)) add_lowers(file, name, "vlan-raw-device", parent)
}

function add_lowers(file, name, key, lowers) {
    add_fact_for_each(file, name " " key, lowers)
    Lowers[file, name] = append_word(Lowers[file, name], lowers)
    for (; file == Running && key == "bond-slaves" && lowers != ""; lowers = drop_first_word(lowers))
        IsBondMember[get_first_word(lowers)] = 1
}

function collect_option_facts(file, option,    name, key, value, written) {
    name = get_owner(option)
    key = Setting[option, "key"]
    value = Setting[option, "value"]
    written = Line[Setting[option, "line"], "words"]
    # ifupdown2 takes whatever follows an address for a part of it, even a comment.
    if (key == "address") value = count_words(written) == 1 ? Setting[option, "subject"] : ""

    if (key == "address") add_fact(file, name " address " (value != "" ? value : written))
    else if (key == "gateway") add_route_fact(file, "default via " written " dev " name, "")
    else if (key ~ /^dns-/) add_fact_for_each(file, key, written)
    else if (has_word("bridge-ports bond-slaves vlan-raw-device", key)) add_lowers(file, name, key, value)
    else if (key == "bridge-vids") add_vlans(file, name, value)
    else if (!has_word("netmask bridge-fd", key)) add_fact(file, name " " key " " format_option_value(key, value))
}

function format_option_value(key, value) {
    if (key == "hwaddress") sub(/^ether /, "", value)
    if (!has_word("bridge-stp bridge-mcsnoop bridge-mcquerier bond-lacp-rate", key)) return value
    return has_word("yes on 1 fast", value) ? "yes" : "no"
}

function add_vlans(file, name, ranges,    bounds, last, id) {
    if (file == Running) add_fact_for_each(file, name " bridge-vids", ranges)
    for (; ranges != ""; ranges = drop_first_word(ranges)) {
        last = split(get_first_word(ranges), bounds, "-")
        for (id = bounds[1] + 0; id <= bounds[last] + 0 && id < 4096; id++) HasVlan[file, name, id] = 1
    }
}

# Only commands of ip that add an address, a route or a rule can be compared. Routes in all tables count.
function collect_hook_facts(file, line,    commands, count, i, words, family, object, verb) {
    count = select_line_settings(line, commands)
    for (i = 1; i <= count; i++) {
        words = expand_iface_variable(get_command_words(Setting[commands[i], "text"]), get_interface(line), 0)
        if (get_first_word(words) != "ip") continue
        family = has_word(words, "-6") ? "6" : ""
        words = skip_ip_options(drop_first_word(words))
        object = get_first_word(words)
        verb = get_first_word(drop_first_word(words))
        words = replace_word(drop_first_word(drop_first_word(words)), "lookup", "table")
        if (!has_word("a ad add append rep replace", verb)) continue

        if (is_abbreviation(object, "address")) add_address_fact(file, words)
        else if (is_abbreviation(object, "route")) add_route_fact(file, words, family)
        else if (is_abbreviation(object, "rule")) add_rule_fact(file, words, family)
    }
}

# Returns these KEYWORDS with the values that they have in WORDS, in a fixed order.
function pick_arguments(words, keywords,    keyword, value, picked) {
    for (; keywords != ""; keywords = drop_first_word(keywords)) {
        keyword = get_first_word(keywords)
        value = find_word_after(words, keyword)
        if (value != "") picked = picked " " keyword " " format_destination(value)
    }
    return picked
}

# ip prints a single host without its prefix length.
function format_destination(word,    cidr) {
    cidr = parse_cidr(word, "")
    if (cidr == "") return word
    return cidr == parse_cidr(strip_prefix(cidr), "") ? strip_prefix(cidr) : cidr
}

function add_address_fact(file, words) {
    add_fact(file, find_word_after(words, "dev") " address " get_first_word(words) pick_arguments(words, "peer"))
}

function add_route_fact(file, words, family,    destination, router, is_typed) {
    destination = format_destination(get_first_word(words))
    router = tolower(find_word_after(words, "via"))
    is_typed = has_word("blackhole unreachable prohibit throw", destination)
    if (is_ipv6(destination) || is_ipv6(router)) family = "6"
    if (destination ~ /\/0$/) destination = "default"
    else if (destination ~ /^[a-z]+$/ && destination != "default")
        destination = destination " " format_destination(find_word_after(words, destination))
    if (is_ipv6(destination)) family = "6"

    # The router determines the device, unless it is link-local.
    if (is_typed || (router != "" && router !~ /^fe80:/)) words = drop_pair(words, "dev")
    if (find_word_after(words, "table") == "main") words = drop_pair(words, "table")
    add_fact(file, "route" family " " destination pick_arguments(words, "from via dev src table metric mtu"))
}

function add_rule_fact(file, words, family,    kind) {
    kind = "rule" family (get_first_word(words) == "not" ? " not" : "")
    if (find_word_after(words, "from") == "all") words = drop_pair(words, "from")
    add_fact(file, kind pick_arguments(words, "from to fwmark iif oif tos ipproto sport dport table"))
}

# allow-hotplug does not count: nothing on the node is known to act on it.
function collect_boot_facts(file,    starts, lines, count, i, names, j) {
    collect_started_interfaces(file, starts)
    count = select_lines(file, "auto", lines)
    for (i = 1; i <= count; i++) {
        if (!has_word("auto allow-auto", Line[lines[i], "keyword"])) continue
        for (j = split(Line[lines[i], "words"], names, " "); j > 0; j--)
            if ((names[j] in starts) || !((file, names[j] " iface") in Has)) start_at_boot(file, names[j])
    }
}

# An interface brings up its ports or its parent, too.
function start_at_boot(file, name,    lowers, i) {
    if (name == "none" || ((file, name " auto") in Has)) return
    add_fact(file, name " auto")
    for (i = split(Lowers[file, name], lowers, " "); i > 0; i--) start_at_boot(file, lowers[i])
}

function print_differences(    i) {
    for (i = 1; i <= FactCount[Running]; i++)
        if (!is_provided(Fact[Running, i])) print_difference("missing", Fact[Running, i])
    for (i = 1; i <= FactCount[Provided]; i++)
        if (is_unexpected(Fact[Provided, i])) print_difference("not in the running network", Fact[Provided, i])
    for (i = 1; i <= ManualCount; i++) print_difference("cannot be converted automatically", Manual[i])
}

function print_difference(kind, fact) {
    if (!(fact in Reviewed)) print kind ": " fact
}

function is_provided(fact,    words, bounds, last, id) {
    split(fact, words, " ")
    # A port needs no stanza of its own, and a bond sets the MTU of its members.
    if (words[2] == "iface" || (words[2] == "mtu" && (words[1] in IsBondMember))) return 1
    if (words[2] != "bridge-vids") return (Provided, fact) in Has
    last = split(words[3], bounds, "-")
    for (id = bounds[1] + 0; id <= bounds[last] + 0; id++)
        if (!((Provided, words[1], id) in HasVlan)) return 0
    return 1
}

# Returns true if a fact that only the provided files state changes an interface that is in use.
function is_unexpected(fact,    words) {
    if ((Running, fact) in Has) return 0
    if (fact ~ /^route6? default via [^ ]+$/) return 1
    split(fact, words, " ")
    if (!((Running, words[1] " iface") in Has) || fact ~ / (mtu 1500|bridge-vlan-aware no)$/) return 0
    return words[2] ~ /^(address|inet|mtu|bond-slaves|bridge-(ports|vlan-aware|access|pvid))$/
}
