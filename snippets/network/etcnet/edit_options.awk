# Writing the described options, link settings and name servers. WANT is a wanted line.
# Each ensure_ function returns the line that now satisfies it, or 0 if it needs none.

function ensure_line(want,    key, line) {
    key = Line[want, "key"]
    if (is_needless_bridge_setup(want)) return
    if (key == "route") line = ensure_route(want)
    else if (key == "nameserver") line = ensure_name_server(want)
    else if (key == "BOOTPROTO") line = ensure_method(want)
    else line = ensure_setting(want)
    if (line) Line[line, "is_described"] = 1
}

# Without these settings a bridge forwards nothing for 15 seconds after it gets a port.
# An existing bridge that gets no port is left as it is.
function is_needless_bridge_setup(want,    name) {
    name = Line[want, "interface"]
    if (Line[want, "file"] != "brctl" && Line[want, "key"] != "BRIDGE_OPTIONS") return 0
    if (!is_existing_file(name, "options")) return 0
    if (!((name, "has_port") in Described)) return 1
    return (name in HadPort) && !(name in GetsNewPort) && !(name in HadIneffectiveBrctl)
}

function ensure_setting(want,    name, file, key, mark, have) {
    name = Line[want, "interface"]
    file = Line[want, "file"]
    key = Line[want, "key"]
    mark = Line[want, "mark"]
    have = find_last_line(name, file, key)
    if (have) {
        if ((mark == ":" || mark == "~") && !has_wanted_value(want, Line[have, "value"])) update_setting(have, want)
        return have
    }
    if (is_existing_file(name, file)) {
        if (mark == "?") return 0
        if (file == "options" && mark != "+" && is_satisfied_by_default(want)) return 0
    }
    return append_line(name, file, Line[want, "text"])
}

function is_satisfied_by_default(want,    value) {
    value = get_option(Line[want, "interface"], Line[want, "key"])
    return value == "" ? Line[want, "mark"] == "~" : has_wanted_value(want, value)
}

function has_wanted_value(want, value,    key, wanted) {
    key = Line[want, "key"]
    wanted = Line[want, "value"]
    if (key == "HOST") return merge_ports(want, value) == value
    if (key == "BONDOPTIONS" || key == "search") return has_words(value, wanted)
    if (key == "BONDMODE") return value == wanted || value == get_bond_mode_name(wanted)
    return wanted == "yes" ? is_yes(value) : value == wanted
}

function has_words(text, words) {
    for (; words != ""; words = drop_first_word(words))
        if (!has_word(text, get_first_word(words))) return 0
    return 1
}

function get_bond_mode_name(number,    names) {
    split("balance-rr active-backup balance-xor broadcast 802.3ad balance-tlb balance-alb", names, " ")
    return number ~ /^[0-6]$/ ? names[number + 1] : number
}

function update_setting(have, want,    key, text) {
    key = Line[want, "key"]
    if (Line[have, "unclear"]) refuse_line(have)
    text = Line[want, "text"]
    if (key == "HOST") text = "HOST='" merge_ports(want, Line[have, "value"]) "'"
    if (key == "BONDOPTIONS")
        text = "BONDOPTIONS='" merge_bond_options(Line[want, "value"], Line[have, "value"]) "'"
    if (key == "mtu") {
        text = Line[have, "text"]
        sub(/mtu[ \t]+[^ \t]+/, "mtu " Line[want, "value"], text)
    }
    parse_line(have, text)
}

# Returns the described ports, followed by the PRESENT ones that stay. Returns PRESENT if nothing has to change.
function merge_ports(want, present,    ports, old, count, i, old_uplink) {
    ports = Line[want, "value"]
    old_uplink = ports != "" ? find_old_uplink(present, ports) : ""
    count = split(present, old, " ")
    for (i = 1; i <= count; i++)
        if (!has_word(ports, old[i]) && !has_described_role(old[i]) && old[i] != old_uplink)
            ports = append_word(ports, old[i])
    return has_words(ports, present) && has_words(present, ports) ? present : ports
}

function has_described_role(port) {
    return (port in Upper) || ((port, "has_address") in Described)
}

# If the description accounts for none of the PRESENT ports, the described ones replace one of
# them: the NIC below a described VLAN, or else the first. Returns "" if none is replaced.
function find_old_uplink(present, ports,    old, i, uplink) {
    uplink = get_first_word(present)
    for (i = split(present, old, " "); i > 0; i--) {
        if (has_word(ports, old[i]) || has_described_role(old[i])) return ""
        if (old[i] in Described) uplink = old[i]
    }
    return uplink
}

# Both are lists of NAME=VALUE.
function merge_bond_options(wanted, present,    option, merged) {
    for (merged = wanted; present != ""; present = drop_first_word(present)) {
        option = get_first_word(present)
        if (!index(" " wanted, " " substr(option, 1, index(option "=", "=")))) merged = append_word(merged, option)
    }
    return merged
}

function ensure_method(want,    name, method) {
    name = Line[want, "interface"]
    method = Line[want, "value"]
    if (method == "keep" && !(name in KeptMethod)) {
        HasNothingToKeep = 1
        return 0
    }
    if (method == "keep") method = KeptMethod[name]
    if (method == "static" && (name in UsesDhcp6) && !has_described_ipv6(name)) method = "dhcp6"
    if (method == "static" && Method[name] == "none" && !((name, "has_address") in Described) && !is_heir(name))
        return 0
    if (method != Line[want, "value"]) {
        parse_line(want, "BOOTPROTO=" (method ~ / / ? "'" method "'" : method))
        Line[want, "mark"] = method == "static" ? "~" : ":"
    }
    return ensure_setting(want)
}

# Each described server takes the place of the first one that is not yet accounted for, so that the described servers
# are asked first. If the file has it further down, the two change places.
function ensure_name_server(want,    have, lines, count, i, text) {
    have = find_line_with_value(want)
    count = select_lines(Line[want, "interface"], "resolv.conf", "nameserver", lines)
    for (i = 1; i <= count; i++) {
        if (lines[i] == have) return have
        if (Line[lines[i], "is_described"]) continue
        text = Line[have ? have : want, "text"]
        if (have) parse_line(have, Line[lines[i], "text"])
        parse_line(lines[i], text)
        return lines[i]
    }
    return append_line(Line[want, "interface"], "resolv.conf", Line[want, "text"])
}
