# Giving a bridge or bond its described ports and VLANs.

# Ports that nobody describes stay, so a longer list than the described one is fine.
function ensure_ports(stanza, want,    name, present, count, i, ports) {
    name = Stanza[stanza, "name"]
    count = select_settings(File, name, Setting[want, "key"], present)
    for (i = 1; i <= count; i++) ports = append_word(ports, Setting[present[i], "value"])

    # Without the option, even "bridge-ports none", the interface would not be a bridge.
    if (!count && !has_bond_members(want)) return add_setting(stanza, want)
    if (!has_port_to_lose(ports, name) && has_wanted_ports(ports, want)) return 0

    for (i = 1; i <= count; i++)
        if (has_port_pattern(Setting[present[i], "value"])) refuse_line(Setting[present[i], "line"])
    for (i = 2; i <= count; i++) delete_setting(present[i])
    replace_ports(stanza, present[1], "\t" Setting[want, "key"] " " merge_ports(ports, Setting[want, "value"]))
    return 0
}

# Returns true if the description has another use for one of the PORTS of UPPER.
function has_port_to_lose(ports, upper,    names, name) {
    for (names = Described; names != ""; names = drop_first_word(names)) {
        name = get_first_word(names)
        if (!has_other_role(name, upper)) continue
        # A pattern may match less than we think, so the running network has the last word.
        if (has_word(list_named_ports(ports), name) || (Node["pending", name] && lists_port(ports, name))) return 1
    }
    return 0
}

function has_described_role(port) {
    return Interface[port, "upper"] != "" || Interface[port, "has_address"]
}

function has_other_role(port, upper) {
    return has_described_role(port) && Interface[port, "upper"] != upper
}

function has_wanted_ports(ports, want,    names, i) {
    for (i = split(list_named_ports(Setting[want, "value"]), names, " "); i > 0; i--)
        if (!lists_port(ports, names[i]) && !is_bond_member(names[i], get_owner(want))) return 0
    return 1
}

# With ifenslave, a NIC can name its bond in its own stanza. The bond then says "bond-slaves none", or nothing.
function is_bond_member(name, bond) {
    return find_value(File, name, "bond-master") == bond
}

function has_bond_members(want) {
    return Setting[want, "key"] == "bond-slaves" && has_wanted_ports("", want)
}

# A NIC stops naming a described bond if the description has another use for it.
function release_bond_members(    settings, i, bond) {
    for (i = select_settings(File, "", "bond-master", settings); i > 0; i--) {
        bond = Setting[settings[i], "value"]
        if (Interface[bond, "described"] && has_other_role(get_owner(settings[i]), bond)) delete_setting(settings[i])
    }
}

# The ports of a bridge must not stay in a stanza below the one that its address has moved into.
function replace_ports(stanza, have, text,    first) {
    first = find_stanza(File, Stanza[stanza, "label"], "")
    if (Setting[have, "key"] == "bond-slaves" || get_stanza(have) == stanza || get_stanza(have) == first) {
        replace_setting(have, text)
    } else {
        delete_setting(have)
        add_line(find_link_stanza(stanza), text)
    }
}

# Returns the stanza that new link options go into. Classic ifupdown creates a device from its first stanza.
function find_link_stanza(stanza) {
    return Classic ? find_stanza(File, Stanza[stanza, "label"], "") : stanza
}

# If the description knows none of the old ports, the first one is taken to be the old uplink and goes.
function merge_ports(old, wanted,    ports, count, i, knows_one) {
    count = split(list_named_ports(old), ports, " ")
    for (i = 1; i <= count; i++)
        if (has_described_role(ports[i])) knows_one = 1
    wanted = list_named_ports(wanted)
    for (i = knows_one ? 1 : 2; i <= count; i++)
        if (!has_described_role(ports[i]) && !has_word(wanted, ports[i]) && (knows_one || ports[i] != ports[1]))
            wanted = append_word(wanted, ports[i])
    return wanted == "" ? "none" : wanted
}

# If BRIDGE is "", any bridge will do.
function is_bridge_port(name, bridge,    settings, i) {
    for (i = select_settings(File, bridge, "bridge-ports", settings); i > 0; i--)
        if (lists_port(Setting[settings[i], "value"], name)) return 1
    return 0
}

# A bridge creates a port that is called PARENT.ID by itself, with the MTU of the parent. Such a
# VLAN needs no stanza unless the description says more about it.
function is_implicit_vlan(wanted,    name, parent, lines, i, want) {
    name = Stanza[wanted, "name"]
    parent = find_value(Wanted, name, "vlan-raw-device")
    if (name != parent "." find_value(Wanted, name, "vlan-id") || find_stanza(File, name, "")) return 0
    if (Interface[name, "upper"] == "" || !is_bridge_port(name, Interface[name, "upper"])) return 0
    for (i = select_body(wanted, lines); i > 0; i--) {
        want = get_last_setting(lines[i])
        if (!want || Line[lines[i], "optional"]) continue
        if (Setting[want, "key"] != "mtu" || Node["pending", name]) return 0
        if (Setting[want, "value"] + 0 != find_final_mtu(parent)) return 0
    }
    return 1
}

# A VLAN-aware bridge must pass the VLANs that the node itself is in, described or not.
function ensure_vlans(stanza, want,    line, stanzas, count, i, id, added) {
    line = Setting[want, "line"]
    count = select_lines(File, "iface", stanzas)
    for (i = 1; i <= count; i++) {
        id = find_vlan_id(stanzas[i], Stanza[stanza, "name"])
        if (id != "" && !has_vlan(Setting[want, "value"], id) && !has_word(added, id)) added = append_word(added, id)
    }
    if (added != "") parse_line(line, Line[line, "text"] " " added)
    return ensure_option(stanza, get_last_setting(line))
}

# Returns the VLAN ID if the stanza is that of a VLAN on PARENT, or else "".
function find_vlan_id(stanza, parent,    name, id) {
    name = Stanza[stanza, "name"]
    if (index(name, parent ".") == 1) id = substr(name, length(parent) + 2)
    else if (find_own_value(stanza, "vlan-raw-device") != parent) return ""
    else if (name ~ /^vlan[0-9]+$/) id = substr(name, length("vlan") + 1) + 0
    else id = find_own_value(stanza, "vlan-id")
    return id ~ /^[0-9]+$/ ? id "" : ""
}

# If the stanza WANTED is a VLAN on a VLAN-aware bridge, makes the bridge pass it.
function admit_vlan(wanted,    name, id, settings, count, i, text) {
    name = Stanza[wanted, "name"]
    id = find_value(Wanted, name, "vlan-id")
    if (id == "") return
    count = select_settings(File, find_value(Wanted, name, "vlan-raw-device"), "bridge-vids", settings)
    for (i = 1; i <= count; i++)
        if (has_vlan(Setting[settings[i], "value"], id)) return
    if (!count) return
    text = Setting[settings[1], "text"]
    if (!sub(/[ \t]+#/, " " id "&", text)) sub(/[ \t\r]*$/, " " id "&", text)
    replace_setting(settings[1], text)
}

function has_vlan(ranges, id,    parts, i, bounds, last) {
    for (i = split(ranges, parts, /[ ,]+/); i > 0; i--) {
        last = split(parts[i], bounds, "-")
        if (id + 0 >= bounds[1] + 0 && id + 0 <= bounds[last] + 0) return 1
    }
    return 0
}
