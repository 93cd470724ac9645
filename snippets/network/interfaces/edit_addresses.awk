# Giving an interface its described address.

function ensure_address(stanza, want,    have) {
    have = find_agreeing_setting(File, want)
    if (!have) have = find_address_with_peer(stanza, get_address(want))
    if (have) {
        # ifupdown2 ignores a netmask above its address, for example.
        if (runs_with_other_prefix(want)) merge_netmasks(get_stanza(have))
        prefer_address(stanza, get_address(want))
        return 0
    }
    have = choose_address_to_replace(stanza, get_address(want))
    if (!has_known_method(stanza)) refuse_line(stanza)
    make_static(stanza, "dhcp dhcp6 auto")
    make_static(have ? get_stanza(have) : stanza, "manual")
    if (have) replace_address(stanza, have, want)
    else add_address(stanza, want)
    return !have
}

function runs_with_other_prefix(want,    cidr) {
    cidr = Node["running-as", get_address(want)]
    return cidr != "" && cidr != Setting[want, "subject"]
}

# With a peer, an address has no network of its own, so its prefix length does not matter.
function find_address_with_peer(stanza, address,    settings, i) {
    for (i = select_options(File, stanza, "address", settings); i > 0; i--)
        if (get_address(settings[i]) == address && has_own_option(get_stanza(settings[i]), "pointopoint"))
            return settings[i]
    return 0
}

# Returns the option that ADDRESS is most likely meant to replace, or 0.
function choose_address_to_replace(stanza, address,    settings, count, i, old, own, near, far, far_count) {
    count = select_options(File, stanza, "address", settings)
    for (i = 1; i <= count; i++) {
        old = get_address(settings[i])
        if (old == address) return settings[i]
        if (old == "" || (old in Holder) || is_ipv6(old) != is_ipv6(address)) continue
        if (old == Node["own-address"]) own = own ? own : settings[i]
        else if (differ_only_in_last_group(old, address)) near = near ? near : settings[i]
        else if (!far_count++) far = settings[i]
    }
    if (own || near) return own ? own : near
    # Classic ifupdown takes one address per stanza, so one has to make room.
    if (Classic) return far + 0
    # Of several IPv4 networks we cannot tell which is obsolete, and with IPv6 several are normal.
    return far_count == 1 && !is_ipv6(address) ? far : 0
}

function replace_address(stanza, have, want,    name, line, cidr) {
    name = Stanza[stanza, "name"]
    line = Setting[have, "line"]
    cidr = Setting[have, "subject"]
    if (is_merely_displaced(stanza, have, want)) add_line(stanza, "\tpost-up ip address replace " cidr " dev " name)
    else Successor[strip_prefix(cidr)] = get_address(want)

    if (find_netmask(line) != "" && Line[line, "words"] !~ /\//) merge_netmasks(Line[line, "stanza"])
    replace_setting(get_last_setting(line), get_wanted_text(want))
    delete_derived_options(line)
    prefer_address(stanza, get_address(want))
}

# Deletes the options that were derived from the old address on LINE. Such an option belongs to the address
# above it, or else to the first one. A peer always belongs to the first one (addons/address.py of ifupdown2).
function delete_derived_options(line,    addresses, first, options, count, i, key, owner) {
    select_own_options(Line[line, "stanza"], "address", addresses)
    owner = first = Setting[addresses[1], "line"]
    count = select_own_options(Line[line, "stanza"], "address network broadcast pointopoint", options)
    for (i = 1; i <= count; i++) {
        key = Setting[options[i], "key"]
        if (key == "address") owner = Setting[options[i], "line"]
        else if ((key == "pointopoint" ? first : owner) == line) delete_setting(options[i])
    }
}

function has_own_option(stanza, keys,    options) {
    return select_own_options(stanza, keys, options) > 0
}

# Returns true if HAVE gives up its line only because classic ifupdown needs the room.
function is_merely_displaced(stanza, have, want,    old, settings, i, others) {
    old = get_address(have)
    if (old == Node["own-address"] || differ_only_in_last_group(old, get_address(want))) return 0
    for (i = select_options(File, stanza, "address", settings); i > 0; i--)
        if (!is_ipv6(get_address(settings[i])) && !(get_address(settings[i]) in Holder)) others++
    return is_ipv6(old) || others > 1
}

# The kernel prefers the first IPv4 address as a source, but the last IPv6 address.
function add_address(stanza, want,    settings, i) {
    merge_netmasks(stanza)
    if (is_ipv6(get_address(want)))
        for (i = select_options(File, stanza, "address", settings); i > 0; i--) {
            if (get_stanza(settings[i]) != stanza || !is_ipv6(get_address(settings[i]))) continue
            add_line_after(find_end_of_address(Setting[settings[i], "line"]), get_wanted_text(want))
            return
        }
    # As the first address, the new one would get the peer of the old one.
    if (has_own_option(stanza, "address") && select_own_options(stanza, "pointopoint", settings))
        refuse_line(Setting[settings[1], "line"])
    add_line(stanza, get_wanted_text(want))
}

# Returns the last of the lines below the last address of a stanza that belong to that address, or else LINE.
function find_end_of_address(line,    below) {
    for (below = line; Line[below, "stanza"] == Line[line, "stanza"]; below = Line[below, "next"])
        if (has_word("scope preferred-lifetime", Line[below, "keyword"])) line = below
    return line
}

# After a move, ADDRESS swaps places with an undescribed one that the kernel would prefer as a
# source. Where nothing moves, the order of the addresses is the choice of the administrator.
function prefer_address(stanza, address,    settings, count, i, one, rival) {
    if (!Interface[Stanza[stanza, "name"], "is_heir"]) return
    count = select_options(File, stanza, "address", settings)
    for (i = 1; i <= count; i++) {
        one = settings[is_ipv6(address) ? count + 1 - i : i]
        if (get_address(one) == address) {
            if (rival) swap_addresses(Setting[one, "line"], Setting[rival, "line"])
            return
        }
        if (!rival && is_ipv6(get_address(one)) == is_ipv6(address) && !find_agreeing_setting(Wanted, one)) rival = one
    }
}

# Addresses that have options of their own stay in their order.
function swap_addresses(line, other,    keys, text) {
    keys = "network broadcast pointopoint scope preferred-lifetime"
    if (has_own_option(Line[line, "stanza"], keys) || has_own_option(Line[other, "stanza"], keys)) return
    merge_netmasks(Line[line, "stanza"])
    merge_netmasks(Line[other, "stanza"])
    text = Line[line, "text"]
    rewrite_line(line, Line[other, "text"])
    rewrite_line(other, text)
}

# Turns the netmask options of a stanza into prefix lengths. A netmask is paired with its
# address by position, so any change to the addresses could mispair them.
function merge_netmasks(stanza,    settings, i, line) {
    for (i = select_own_options(stanza, "address", settings); i > 0; i--) {
        line = Setting[settings[i], "line"]
        if (Line[line, "unclear"] || find_netmask(line) == "") continue
        rewrite_line(line, replace_word(Line[line, "text"], get_first_word(Line[line, "words"]),
            Setting[settings[i], "subject"]))
    }
    for (i = select_own_options(stanza, "netmask", settings); i > 0; i--) delete_setting(settings[i])
}

function make_static(stanza, methods,    text, at) {
    if (!has_word(methods, Stanza[stanza, "method"])) return
    text = Line[stanza, "text"]
    at = match(text, /[ \t\n]inet6?[ \t\\]/)
    rewrite_line(stanza, substr(text, 1, at) replace_word(substr(text, at + 1), Stanza[stanza, "method"], "static"))
}

# Returns the stanza that has the described address. Commands go there, because classic
# ifupdown would run those of an earlier stanza before the interface has the address.
function find_address_stanza(stanza,    options, have) {
    if (!select_options(Wanted, stanza, "address", options)) return stanza
    have = find_agreeing_setting(File, options[1])
    return have && is_in_like_stanza(have, stanza) ? get_stanza(have) : stanza
}

# Routes, rules and the like that name a replaced address get the new one.
function follow_replaced_addresses(    lines, count, i, settings, total, j, text) {
    count = select_lines(File, "option hook", lines)
    for (i = 1; i <= count; i++) {
        if (replace_addresses(Line[lines[i], "text"], Successor) == Line[lines[i], "text"]) continue
        if (gives_foreign_address(lines[i])) continue
        text = ""
        total = select_line_settings(lines[i], settings)
        for (j = 1; j <= total; j++) text = text format_with_new_addresses(settings[j])
        rewrite_line(lines[i], text)
    }
}

function format_with_new_addresses(setting,    text, want) {
    text = Setting[setting, "text"]
    if (is_comment(text) || Setting[setting, "key"] == "alias" || is_added(Setting[setting, "line"])) return text
    # The description may mean the old address itself: it could be the gateway now.
    want = find_agreeing_setting(Wanted, setting)
    if (want && replace_addresses(Setting[want, "text"], Successor) != Setting[want, "text"]) return text
    return replace_addresses(text, Successor)
}

# An interface that nobody describes keeps its copy of the old address.
function gives_foreign_address(line,    settings, i) {
    if (Interface[get_interface(line), "described"]) return 0
    for (i = select_line_settings(line, settings); i > 0; i--)
        if (Setting[settings[i], "key"] == "address") return 1
    return 0
}
