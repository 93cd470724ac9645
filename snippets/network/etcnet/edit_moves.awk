# Moving the addresses of an interface to its heir (running/heirs.awk). Routes,
# rules, neighbours, kernel settings and name servers go along; link settings stay.

# The routes of a port without an address have no effect. Moving them would bring them to life.
function choose_heir(name,    lines) {
    if (!asks_for_lease(Method[name]) && !select_addresses(name, lines)) return
    if (find_heir(name) != name) Heir[name] = find_heir(name)
}

function get_destination(name) {
    return (name in Heir) ? Heir[name] : name
}

# Records in KeptMethod how the interface that ends up with the addresses of NAME gets
# them, for address = "keep". Its own IPv4 setup comes first, then the lease of a port.
function choose_method(name,    to, lines, rank) {
    to = get_destination(name)
    if (asks_for_lease(Method[name])) rank = to == name ? 4 : 2
    else if (to == name && select_lines(name, "ipv4address", "address", lines)) rank = 3
    else rank = select_addresses(name, lines) ? 1 : 0
    if (rank > MethodRank[to] + 0) {
        MethodRank[to] = rank
        KeptMethod[to] = asks_for_lease(Method[name]) ? Method[name] : "static"
    }
    if (Method[name] == "dhcp6") UsesDhcp6[to] = 1
}

function keeps_method(name) {
    return Line[WantedLine[name, "options", "BOOTPROTO"], "value"] == "keep"
}

# etcnet ignores these addresses beside a lease. They must not come to life when the lease ends.
function comment_out_unused_addresses(name,    to, lines, i) {
    to = get_destination(name)
    if (!ignores_static_addresses(Method[name]) || (keeps_method(to) && KeptMethod[to] == Method[name])) return
    for (i = select_lines(name, "ipv4address", "address", lines); i > 0; i--)
        parse_line(lines[i], "# " Line[lines[i], "text"])
}

# The lines go above those of the heir, in their old order. No line moves twice, although
# an heir may be passing on addresses of its own.
function move_settings(    names, count, i, files, j) {
    count = split(Ours, names, " ")
    for (i = 1; i <= count; i++)
        if (names[i] in Heir) pass_on_ipv6(names[i], Heir[names[i]])
    for (i = count; i > 0; i--) {
        if (names[i] in Heir) {
            j = split("ipneigh sysctl.conf ipv4address ipv6address ipv4rule ipv6rule ipv4route ipv6route", files, " ")
            for (; j > 0; j--) move_file(names[i], files[j], Heir[names[i]])
        }
        move_file(names[i], "resolv.conf", choose_resolver_owner(names[i]))
    }
}

# Name servers on a port without an address go to its bridge too. They stay if
# the port already is one and the resolver is as described, to avoid a needless change.
function choose_resolver_owner(name) {
    if (name in Heir) return Heir[name]
    return ResolverDiffers != "" || !(name in IsListed) ? find_topmost(name) : name
}

function move_file(name, file, heir,    lines, i) {
    if (heir == name) return
    for (i = select_lines(name, file, "", lines); i > 0; i--)
        if (!Line[lines[i], "is_moved"]) move_line(lines[i], name, heir)
    if ((heir, file) in HasMovedLines) delete_duplicates(heir, file)
}

function move_line(line, name, heir,    text, size) {
    text = Line[line, "text"]
    size = measure_code(text)
    if (uses_own_variable(substr(text, 1, size), name, heir)) refuse_line(line)
    unlink_line(line)
    Line[line, "interface"] = heir
    Line[line, "is_moved"] = HasMovedLines[heir, Line[line, "file"]] = 1
    if (Line[line, "file"] != "resolv.conf")
        text = rename_interface(substr(text, 1, size), name, heir) substr(text, size + 1)
    parse_line(line, text)
    link_first(line)
}

# etcnet expands variables in addresses, routes and rules (eval_string in its functions).
# A variable that is set in the options of the old interface would be missing on its heir.
# $NAME follows the move, but a name that is derived from it, such as $NAME.5, would mean another device.
function uses_own_variable(code, name, heir,    variable) {
    if (code ~ /[$](NAME|[{]NAME[}])(-|[.][0-9])|[$][{]NAME([}][A-Za-z0-9_]|[%#])|[A-Za-z0-9_-][$][{]?NAME/) return 1
    while (match(code, /[$][{]?[A-Za-z_][A-Za-z0-9_]*/)) {
        variable = substr(code, RSTART, RLENGTH)
        code = substr(code, RSTART + RLENGTH)
        gsub(/[${]/, "", variable)
        if (find_option_line(name, "options", variable) && get_option(heir, variable) != get_option(name, variable))
            return 1
    }
    return 0
}

function delete_duplicates(name, file,    lines, count, i, meaning, seen) {
    count = select_lines(name, file, "", lines)
    for (i = 1; i <= count; i++) {
        if (Line[lines[i], "key"] == "" || Line[lines[i], "is_rejected"]) continue
        meaning = get_meaning(lines[i])
        if (meaning in seen) unlink_line(lines[i])
        seen[meaning] = 1
    }
}

function get_meaning(line) {
    if (Line[line, "key"] == "route" || Line[line, "value"] == "") return get_code(Line[line, "text"])
    return Line[line, "key"] " " Line[line, "value"]
}

# etcnet reads ipv6address and ipv6route only with CONFIG_IPV6=yes. The default may be
# "yes" for NICs only (default/options-eth), which does not help a bridge.
function pass_on_ipv6(name, heir,    own, lines) {
    if (!is_yes(get_option(name, "CONFIG_IPV6"))) return
    own = find_last_line(name, "options", "CONFIG_IPV6")
    if (!own && !select_lines(name, "ipv6address", "address", lines)) return
    if (own && !((name, "options", "CONFIG_IPV6") in WantedLine) && !is_heir(name)) unlink_line(own)
    if (!is_yes(find_own_value(heir, "CONFIG_IPV6")) && (own || !is_yes(get_option(heir, "CONFIG_IPV6"))))
        set_line(heir, "options", "CONFIG_IPV6", "CONFIG_IPV6=yes")
}

# etcnet applies default/sysctl.conf-TYPE only to interfaces of that type (ifup-common), so an heir of another type
# needs its own copy. The copies come last, because etcnet stops reading a file at a short name that it does not know.
function pass_on_default_sysctls(name,    heir, file, lines, count, i, key) {
    if (!(name in Heir)) return
    heir = Heir[name]
    file = "sysctl.conf-" get_type(name)
    count = select_lines("default", file, "", lines)
    for (i = 1; i <= count; i++) {
        key = Line[lines[i], "key"]
        if (key == "" || Line[lines[i], "is_rejected"] || lines[i] != find_last_line("default", file, key)) continue
        if (needs_sysctl(heir, key, name))
            append_line(heir, "sysctl.conf", rename_interface(Line[lines[i], "text"], name, heir))
    }
}

# A key with a dot is a full name, which concerns the heir only if it names the interface.
function needs_sysctl(heir, key, name,    new_key) {
    new_key = rename_interface(key, name, heir)
    if (key ~ /[.]/ && new_key == key) return 0
    if (key ~ /disable_ipv6$/ && has_described_ipv6(heir)) return 0
    if (find_last_line(heir, "sysctl.conf", new_key)) return 0
    return !find_last_line("default", "sysctl.conf-" get_type(heir), new_key)
}

function is_heir(name,    other) {
    for (other in Heir)
        if (Heir[other] == name) return 1
    return 0
}

function find_own_value(name, key,    line) {
    line = find_last_line(name, "options", key)
    return line ? Line[line, "value"] : ""
}

# The heir gets the same MTU, unless it has one of its own.
function pass_on_mtu(name) {
    if ((name in Heir) && get_mtu(name) != "" && get_mtu(Heir[name]) == "")
        append_line(Heir[name], "iplink", "mtu " get_mtu(name))
}

# A new port with the default MTU would lower the MTU of a bridge with jumbo frames.
function raise_mtu_of_new_port(name,    upper) {
    if (!(name in IsNewPort)) return
    upper = name
    while ((upper in Upper) && get_mtu(upper) == "") upper = Upper[upper]
    if (upper != name && get_mtu(upper) + 0 > 1500) append_line(name, "iplink", "mtu " get_mtu(upper))
}
