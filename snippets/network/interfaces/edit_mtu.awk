# Giving an interface its described MTU, and keeping an MTU that is not described.

# A command or a script that sets another MTU would have the last word over the option.
function ensure_mtu(stanza, want,    name, size, commands, count, i, is_set) {
    name = Stanza[stanza, "name"]
    size = Setting[want, "value"]
    if (Node["script-mtu", name] != "" && Node["script-mtu", name] + 0 != size + 0)
        refuse("mtu " Node["script-mtu", name] ", in if-up.d or rc.local")
    count = select_settings(File, "", "set-mtu", commands)
    for (i = 1; i <= count; i++) {
        if (!affects_mtu_of(commands[i], name)) continue
        if (Setting[commands[i], "value"] == size) is_set = 1
        else if (override_mtu_command(commands[i], size)) is_set = 1
    }
    return is_set && !Node["pending", name] ? 0 : ensure_option(stanza, want)
}

# Deletes the command, or gives it the new size if it also sets something else. Returns true in the second case.
# Other commands on its line may rely on the old size, so such a line is refused.
function override_mtu_command(command, size,    text, at) {
    if (Setting[command, "rest"] == "" || !is_alone_in_line(command) || has_word(Setting[command, "rest"], ";")) {
        delete_setting(command)
        return 0
    }
    text = Setting[command, "text"]
    at = match(text, /[ \t\n]mtu[ \t\\]/)
    rewrite_setting(command, substr(text, 1, at) replace_word(substr(text, at + 1), Setting[command, "value"], size))
    return 1
}

# With classic ifupdown, a bridge follows the MTU that its port is given afterwards.
function affects_mtu_of(command, name,    device) {
    device = Setting[command, "subject"]
    if (get_owner(command) != name) return device == name
    if (device == "") return 1
    if (!Classic || runs_before_options(command)) return 0
    return Interface[device, "upper"] == name || is_bridge_port(device, name)
}

function runs_before_options(setting) {
    return Line[Setting[setting, "line"], "keyword"] == "pre-up"
}

# Returns the MTU that the stanzas of an interface leave it with, or 0 if they set none.
function find_mtu(file, name,    settings, count, i, step, size) {
    count = select_settings(file, name, "mtu set-mtu", settings)
    for (i = 1; i <= count; i++) {
        step = runs_before_options(settings[i]) ? "before" : is_option(settings[i]) ? "option" : "after"
        if (Setting[settings[i], "subject"] == "") size[step] = Setting[settings[i], "value"]
    }
    return ("after" in size ? size["after"] : "option" in size ? size["option"] : size["before"]) + 0
}

function find_final_mtu(name) {
    return find_mtu(Wanted, name) ? find_mtu(Wanted, name) : find_mtu(File, name)
}

function note_old_mtus(    name, size) {
    for (name in Heir) {
        size = find_mtu(File, name)
        if (!size) size = find_port_mtu(name)
        if (!size) size = Node["script-mtu", name] + 0
        if (size > Interface[Heir[name], "old_mtu"]) Interface[Heir[name], "old_mtu"] = size
    }
}

# A bridge without an MTU of its own has the one that its hooks give to a port.
function find_port_mtu(bridge,    commands, i) {
    for (i = select_settings(File, bridge, "set-mtu", commands); i > 0; i--)
        if (is_bridge_port(Setting[commands[i], "subject"], bridge)) return Setting[commands[i], "value"] + 0
    return 0
}

# An heir keeps the MTU that its addresses had, and a new port must carry the jumbo frames of its bridge.
function inherit_mtus(    found, count, i, name, ports) {
    count = select_lines(File, "iface", found)
    for (i = 1; i <= count; i++) {
        name = Stanza[found[i], "name"]
        if (Interface[name, "old_mtu"]) ensure_default_mtu(name, Interface[name, "old_mtu"])
    }
    count = select_settings(Wanted, "", "bridge-ports bond-slaves", found)
    for (i = 1; i <= count; i++)
        for (ports = Setting[found[i], "value"]; ports != ""; ports = drop_first_word(ports)) {
            name = get_first_word(ports)
            if (Node["pending", name] && find_upper_mtu(name) > 1500) ensure_default_mtu(name, find_upper_mtu(name))
        }
}

function find_upper_mtu(name) {
    for (name = Interface[name, "upper"]; name != ""; name = Interface[name, "upper"])
        if (find_final_mtu(name)) return find_final_mtu(name)
    return 0
}

function ensure_default_mtu(name, size,    stanza) {
    if (find_final_mtu(name)) return
    stanza = find_stanza(File, name, "inet")
    add_line(stanza ? stanza : append_stanza("iface " name " inet manual"), "\tmtu " size)
}
