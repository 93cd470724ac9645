# The edits that make the file agree with the description.
#
# File and Wanted are the two parsed files. Beside them there are only:
#   Node[FACT], Node[FACT, KEY]   facts about the running node (see merge.awk)
#     pending, NAME        true if the link does not run as described yet
#     running-as, ADDRESS  the address with its present prefix length, if it does not run as described
#   Interface[name, FIELD]
#     described    true if Wanted mentions it
#     has_address  true if Wanted gives it an address
#     upper        the bridge or bond that Wanted makes it a port of
#     existed      true if the file had a stanza for it before any edit
#     is_heir      true if it has taken over the addresses of another
#     old_mtu      the MTU that those addresses had
#     changed      true if an edit has touched one of its stanzas
#   Described            the names of the described interfaces
#   Givers               the names of the interfaces that pass on their addresses
#   Heir[name]           the interface that takes over its addresses
#   Holder[address]      the interface that it is described for
#   Successor[address]   the address that replaces it
#   Refusals             the lines that we will not guess at; if there are any, the file is not changed

function edit_file() {
    index_interfaces()
    choose_heirs()
    note_old_mtus()
    move_addresses()
    join_heir_stanzas()
    ensure_stanzas()
    release_bond_members()
    ensure_loopback()
    inherit_mtus()
    ensure_name_servers()
    follow_replaced_addresses()
    refuse_unclear_lines()
}

function index_interfaces(    found, count, i, name, ports) {
    for (i = select_lines(File, "iface", found); i > 0; i--) Interface[Stanza[found[i], "name"], "existed"] = 1

    count = select_lines(Wanted, "iface", found)
    for (i = 1; i <= count; i++) mark_described(Stanza[found[i], "name"])

    count = select_settings(Wanted, "", "address", found)
    for (i = 1; i <= count; i++) {
        name = get_owner(found[i])
        Interface[name, "has_address"] = 1
        Holder[get_address(found[i])] = name
    }

    count = select_settings(Wanted, "", "bridge-ports bond-slaves vlan-raw-device", found)
    for (i = 1; i <= count; i++)
        for (ports = list_named_ports(Setting[found[i], "value"]); ports != ""; ports = drop_first_word(ports)) {
            name = get_first_word(ports)
            mark_described(name)
            if (Setting[found[i], "key"] != "vlan-raw-device") Interface[name, "upper"] = get_owner(found[i])
        }
}

function mark_described(name) {
    if (!Interface[name, "described"]++) Described = append_word(Described, name)
}

function ensure_stanzas(    stanzas, count, i) {
    count = select_lines(Wanted, "iface", stanzas)
    for (i = 1; i <= count; i++) {
        admit_vlan(stanzas[i])
        if (!is_implicit_vlan(stanzas[i])) ensure_stanza(stanzas[i])
    }
}

function ensure_stanza(wanted,    name, stanza, is_new) {
    name = Stanza[wanted, "name"]
    stanza = find_matching_stanza(wanted)
    is_new = !stanza
    if (is_new) stanza = create_stanza(name, Line[wanted, "text"])
    ensure_body(stanza, wanted)

    # The address was in another stanza after all, and classic ifupdown rejects a static stanza without one.
    if (is_new && Stanza[stanza, "method"] == "static" && !Stanza[stanza, "last_added"]) {
        delete_new_stanza(stanza)
        stanza = find_stanza(File, name, "")
    }
    # A port is brought up by its bridge or bond, so an existing one is left as it is.
    if (stanza && is_started(Wanted, name) && (is_new || Interface[name, "upper"] == "")) ensure_auto(stanza)
}

# Returns the stanza of the file that the described stanza WANTED is merged into, or 0.
function find_matching_stanza(wanted,    stanza) {
    stanza = find_stanza(File, Stanza[wanted, "name"], Stanza[wanted, "family"])
    # An interface without an IPv4 address needs no inet stanza beside its inet6 one.
    if (!stanza && Stanza[wanted, "method"] == "manual") stanza = find_stanza(File, Stanza[wanted, "name"], "inet6")
    return stanza
}

# Optional lines are defaults. They come only with a new interface, or with a new option just
# above them, and they never replace what the file says.
function ensure_body(stanza, wanted,    name, lines, count, i, want, needs_defaults) {
    name = Stanza[stanza, "name"]
    count = select_body(wanted, lines)
    for (i = 1; i <= count; i++) {
        # In "TEST || COMMAND" it is the last command that counts.
        want = get_last_setting(lines[i])
        if (!want || Setting[want, "key"] ~ /^dns-/) continue
        if (!Line[lines[i], "optional"]) needs_defaults = ensure_setting(stanza, want)
        else if (needs_defaults || !Interface[name, "existed"]) ensure_default(stanza, want)
    }
}

function ensure_default(stanza, want) {
    if (find_value(File, Stanza[stanza, "name"], Setting[want, "key"]) == "") ensure_setting(stanza, want)
}

# This and the ensure_ functions that it calls return true if they added a line.
function ensure_setting(stanza, want,    key) {
    key = Setting[want, "key"]
    if (key == "address" && is_option(want)) return ensure_address(stanza, want)
    if (key == "gateway" || key == "route") return ensure_route(stanza, want)
    if (key == "bridge-ports" || key == "bond-slaves") return ensure_ports(stanza, want)
    if (key == "bridge-vids") return ensure_vlans(stanza, want)
    if (key == "mtu") return ensure_mtu(stanza, want)
    if (is_option(want)) return ensure_option(stanza, want)
    if (find_agreeing_setting(File, want)) return 0
    return add_setting(stanza, want)
}

# For an option that has one value. A link option applies to the device, whichever stanza has it,
# so its other lines must go: they could override the described value.
function ensure_option(stanza, want,    name, present, count, i, kept) {
    name = Stanza[stanza, "name"]
    kept = find_agreeing_setting(File, want)
    if (kept && !Node["pending", name]) return 0

    if (Setting[want, "scope"] == "link") count = select_settings(File, name, Setting[want, "key"], present)
    else count = kept ? 0 : select_options(File, stanza, Setting[want, "key"], present)
    # A missing option means "no". Proxmox VE takes any bridge-vlan-aware line for "yes" (__read_etc_network_interfaces
    # in PVE::Network::Interfaces, and the hook "bridgevlan" of classic ifupdown).
    if (Setting[want, "value"] == "no") {
        for (i = 1; i <= count; i++) delete_setting(present[i])
        return 0
    }
    for (i = 1; i <= count; i++) {
        if (Setting[present[i], "value"] == Setting[want, "value"]) continue
        if (kept) delete_setting(present[i])
        else replace_setting(present[i], get_wanted_text(want))
        kept = 1
    }
    return kept ? 0 : add_setting(stanza, want)
}

function add_setting(stanza, want) {
    if (!is_option(want)) stanza = find_address_stanza(stanza)
    else if (Setting[want, "scope"] == "link") stanza = find_link_stanza(stanza)
    add_line(stanza, get_wanted_text(want))
    return 1
}

# Returns a setting of the same interface in FILE that says what WANT says, or 0.
function find_agreeing_setting(file, want,    present, count, i) {
    count = select_settings(file, get_owner(want), Setting[want, "key"], present)
    for (i = 1; i <= count; i++) {
        # A command with further arguments, such as the comment of a firewall rule, still agrees.
        if (index(Setting[present[i], "subject"] " ", Setting[want, "subject"] " ") != 1) continue
        if (Setting[present[i], "value"] == Setting[want, "value"]) return present[i]
    }
    return 0
}

function ensure_auto(stanza) {
    if (!is_started(File, Stanza[stanza, "name"])) insert_line(Line[stanza, "previous"], "auto " Stanza[stanza, "name"])
}

# If the file has "auto lo", its stanza may be in an included file.
function ensure_loopback(    lines, i, stanza) {
    for (i = select_lines(File, "auto", lines); i > 0; i--)
        if (has_word(Line[lines[i], "words"], "lo")) return
    stanza = find_stanza(File, "lo", "inet")
    ensure_auto(stanza ? stanza : insert_stanza_before(Line[File, "next"], "iface lo inet loopback"))
}

# If the resolver already works as described, the dns- options are not worth a network change
# of their own. They are then written only along with another edit.
function ensure_name_servers(    servers, search, stanza) {
    if (!select_settings(Wanted, "", "dns-nameservers", servers)) return
    select_settings(Wanted, "", "dns-search", search)
    if (!is_file_edited() && !is_needed_by_resolver(servers[1], "nameserver") &&
        (Line[Setting[search[1], "line"], "optional"] || !is_needed_by_resolver(search[1], "search"))) return

    stanza = find_matching_stanza(get_stanza(servers[1]))
    if (!stanza) stanza = find_stanza(File, get_owner(servers[1]), "")
    if (!stanza) return
    if (ensure_option(stanza, servers[1]) && search[1]) ensure_default(stanza, search[1])
    if (search[1] && !Line[Setting[search[1], "line"], "optional"]) ensure_option(stanza, search[1])
}

# KEY is what /etc/resolv.conf calls the option WANT.
function is_needed_by_resolver(want, key,    words) {
    if (!want || Node["resolver", "static"] != "") return 0
    # resolvconf passes on whatever the option says, so it must say the right thing.
    if (find_value(File, get_owner(want), Setting[want, "key"]) != "") return 1
    for (words = Setting[want, "value"]; words != ""; words = drop_first_word(words))
        if (!has_word(tolower(Node["resolver", key]), get_first_word(words))) return 1
    return 0
}

function refuse_unclear_lines(    line, following) {
    for (line = Line[File, "next"]; line != File; line = following) {
        following = Line[line, "next"]
        if (is_added(line)) continue
        if (Line[line, "unclear"] && Interface[get_interface(line), "changed"]) refuse_line(line)
        # A backslash at the very end of the file would swallow what we have added after it.
        if (is_continued(line) && following != File && (is_added(following) || is_in_same_file(line, following)))
            refuse_line(line)
    }
}

function is_in_same_file(line, other) {
    return Line[line, "path"] == Line[other, "path"]
}

function get_wanted_text(want) {
    return Line[Setting[want, "line"], "text"]
}
