# Giving an interface its described addresses and routes. WANT is a wanted line.

function ensure_address(want,    name, file, have, is_primary) {
    name = Line[want, "interface"]
    file = Line[want, "file"]
    is_primary = file == "ipv4address" && !(name in HasPrimaryAddress)
    if (is_primary) HasPrimaryAddress[name] = 1

    have = find_line_with_value(want)
    if (have) {
        if (Line[have, "is_moved"]) add_broadcast(have, want)
    } else if ((have = choose_address_to_replace(want))) {
        Successor[strip_prefix(Line[have, "value"])] = strip_prefix(Line[want, "value"])
        parse_line(have, Line[want, "text"])
    } else {
        have = create_line(name, file, Line[want, "text"])
        if (is_primary) link_first(have)
        else link_last(have)
    }
    Line[have, "is_described"] = 1
}

# Returns the first line that has the key and the value of WANT, or 0.
function find_line_with_value(want,    lines, count, i) {
    count = select_lines(Line[want, "interface"], Line[want, "file"], Line[want, "key"], lines)
    for (i = 1; i <= count; i++)
        if (Line[lines[i], "value"] == Line[want, "value"]) return lines[i]
    return 0
}

# etcnet adds a broadcast address by itself only on NICs (AUTO_BROADCAST in default/options-eth).
function add_broadcast(line, want,    text, size) {
    text = Line[line, "text"]
    if (!has_word(Line[want, "text"], "broadcast") || get_code(text) ~ / (brd|broadcast) /) return
    size = measure_code(text)
    parse_line(line, substr(text, 1, size) " broadcast +" substr(text, size + 1))
}

# Returns the line that the described address is most likely meant to replace, or 0.
function choose_address_to_replace(want,    address, lines, count, i, old, own, near, far, far_count) {
    address = strip_prefix(Line[want, "value"])
    own = near = far = far_count = 0
    count = select_lines(Line[want, "interface"], Line[want, "file"], "address", lines)
    for (i = 1; i <= count; i++) {
        old = strip_prefix(Line[lines[i], "value"])
        if (old == "") refuse_line(lines[i])    # it may be the described address, or its predecessor
        if (old == "" || Line[lines[i], "is_described"]) continue
        if (old == address) return lines[i]
        if (old in Holder) continue
        if (old == parse_address(OwnAddress)) own = own ? own : lines[i]
        else if (differ_only_in_last_group(old, address)) near = near ? near : lines[i]
        else if (!far_count++) far = lines[i]
    }
    if (own || near) return own ? own : near
    # Of several IPv4 networks we cannot tell which is obsolete, and with IPv6 several are normal.
    return far_count == 1 && !is_ipv6(address) ? far : 0
}

# Routes, rules and the like that name a replaced address get the new one.
function follow_replaced_addresses(    line, text, size) {
    for (line = 1; line <= LastLine; line++) {
        if (Line[line, "key"] == "" || Line[line, "mark"] != "" || Line[line, "is_described"]) continue
        if (!has_word(Ours, Line[line, "interface"]) || !has_word(Files, Line[line, "file"])) continue
        text = Line[line, "text"]
        size = measure_code(text)
        text = replace_addresses(substr(text, 1, size), Successor) substr(text, size + 1)
        if (text != Line[line, "text"]) parse_line(line, text)
    }
}

# The kernel prefers the first IPv4 address as a source, but the last IPv6 address.
# Undescribed addresses that came from another interface must not take that place.
function prefer_described_addresses(name,    lines, count, i) {
    count = select_lines(name, "ipv4address", "address", lines)
    for (i = 1; i <= count; i++) {
        if (!Line[lines[i], "is_moved"] || Line[lines[i], "is_described"]) continue
        unlink_line(lines[i])
        link_last(lines[i])
    }
    for (i = select_lines(name, "ipv6address", "address", lines); i > 0; i--) {
        if (!Line[lines[i], "is_moved"] || Line[lines[i], "is_described"]) continue
        unlink_line(lines[i])
        link_first(lines[i])
    }
}

# A route with the described router counts whatever its metric is, unless a metric is described.
# A route with another router and another metric is a fallback, and stays.
function ensure_route(want,    lines, count, i, line, rival) {
    rival = 0
    count = select_lines(Line[want, "interface"], Line[want, "file"], "route", lines)
    for (i = 1; i <= count; i++) {
        line = lines[i]
        if (Line[line, "value"] != Line[want, "value"]) continue
        if (Line[line, "router"] == Line[want, "router"] &&
            (Line[want, "metric"] == "" || Line[line, "metric"] == Line[want, "metric"])) return line
        if (!rival && !Line[line, "is_described"] && Line[line, "metric"] == Line[want, "metric"]) rival = line
    }
    if (rival) replace_router(rival, want)
    return rival ? rival : add_route(want)
}

# Further attributes of the route, such as its MTU, stay.
function replace_router(line, want,    text, attributes) {
    text = Line[line, "text"]
    if (Line[line, "router"] != "" && Line[want, "router"] != "") {
        sub(/via[ \t]+[^ \t]+/, "via " Line[want, "router"], text)
    } else {
        attributes = " " drop_pair(drop_pair(Line[line, "attributes"], "metric"), "scope")
        sub(/ onlink/, "", attributes)
        text = squeeze_spaces(Line[want, "text"] " " attributes)
    }
    parse_line(line, text)
}

# A route without a router goes first, because the router of another route may need it.
function add_route(want,    line) {
    line = create_line(Line[want, "interface"], Line[want, "file"], Line[want, "text"])
    if (Line[want, "router"] == "") link_first(line)
    else link_last(line)
    return line
}
