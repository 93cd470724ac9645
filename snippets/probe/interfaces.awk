# Prints the probe's facts about /etc/network/interfaces and the files that it includes, which are
# the operands. Commands and unknown options may contain passwords, so only their names are printed.
#
# Variable MainFile: the path of /etc/network/interfaces.
# Each fact is "configured INTERFACE KEY VALUE"; pvegen/probe/facts.py lists the keys.

BEGIN { File = create_file() }

{ read_line(File, $0, FILENAME) }

END {
    print_interface_facts()
    print_routing_facts()
}

function print_interface_facts(    lines, count, i, label) {
    count = select_lines(File, "iface option hook", lines)
    for (i = 1; i <= count; i++) {
        label = Stanza[Line[lines[i], "stanza"], "label"]
        if (Line[lines[i], "type"] == "iface") print_stanza_facts(lines[i], label)
        else if (Line[lines[i], "type"] == "hook") print_hook_facts(lines[i], label)
        else print_option_facts(lines[i], label)
    }
}

function print_stanza_facts(stanza, label,    key, method) {
    key = Stanza[stanza, "family"] == "inet6" ? "method6" : "method"
    method = Stanza[stanza, "method"]
    print "configured", label, key, (method == "" ? "plain" : method)
    if (Line[stanza, "path"] != MainFile) print "configured", label, "in", Line[stanza, "path"]
}

function print_option_facts(line, label,    key, value) {
    key = Line[line, "keyword"]
    value = Line[line, "words"]
    sub(/ #.*/, "", value)
    if (key == "address" || key == "gateway") print_address_or_route(get_last_setting(line), label)
    else if (key == "bridge-ports" || key == "bond-slaves")
        print "configured", label, "below", (value == "none" ? value : list_named_ports(value))
    else if (has_word("mtu bridge-vids dns-nameservers dns-search", key)) print "configured", label, key, value
    else if (!is_imported_from_kernel(key)) print_undescribed(line, label)
}

# The import takes these from the running interface, or has no need for them.
function is_imported_from_kernel(key) {
    return has_word("netmask broadcast network vlan-raw-device vlan-id", key) || key ~ /^(dns-|bond-xmit)/ ||
        has_word("bond-master bond-mode bond-miimon bond-primary bridge-stp bridge-fd bridge-vlan-aware", key)
}

function print_hook_facts(line, label,    settings, count, i, is_accounted_for) {
    count = select_line_settings(line, settings)
    is_accounted_for = Line[line, "text"] ~ /MASQUERADE|CT --zone|proxy_arp|route add/
    for (i = 1; i <= count; i++)
        if (print_address_or_route(settings[i], label)) is_accounted_for = 1
    if (has_word("up post-up", Line[line, "keyword"])) record_routing_command(label, Line[line, "text"])
    if (!is_accounted_for) print_undescribed(line, label)
}

# Returns true if the setting is an address, or a route that a description can express.
function print_address_or_route(setting, label,    key, subject) {
    key = Setting[setting, "key"]
    subject = Setting[setting, "subject"]
    if (key == "address" && subject != "") {
        print "configured", label, "has", subject
        if (is_ipv6(subject) && is_option(setting)) Routing[label, "has_ipv6"] = 1
        return 1
    }
    if ((key != "gateway" && key != "route") || !is_describable_route(Setting[setting, "rest"])) return 0
    print "configured", label, "way", format_route(key == "gateway" ? "/0" : subject, Setting[setting, "value"])
    return 1
}

function print_undescribed(line, label,    keyword) {
    keyword = get_first_word(squeeze_spaces(Line[line, "text"]))
    if (keyword ~ /^[a-z][a-z0-9_-]*$/) print "configured", label, "further", keyword
}
