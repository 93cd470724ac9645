# Moving the addresses of one interface to another, its heir; typically
# from a NIC to its new bridge. Routes go along, link settings stay, and edit_hooks.awk divides the hooks.

# The first described address that an interface has decides where all its addresses go.
function choose_heirs(    found, count, i, name, deciding, heir) {
    count = select_settings(File, "", "address", found)
    for (i = 1; i <= count; i++) {
        name = get_owner(found[i])
        if (deciding[name] == "") deciding[name] = (get_address(found[i]) in Holder) ? get_address(found[i]) : ""
    }
    count = select_lines(File, "iface", found)
    for (i = 1; i <= count; i++) {
        name = Stanza[found[i], "name"]
        if ((name in Heir) || !((name in deciding) || is_dynamic(found[i]))) continue
        heir = choose_heir(name, deciding[name])
        if (heir == name) continue
        Heir[name] = heir
        Givers = append_word(Givers, name)
    }
}

function is_dynamic(stanza) {
    return has_word("dhcp dhcp6 auto", Stanza[stanza, "method"])
}

# Without a described ADDRESS to follow, the addresses of a port go to its bridge.
function choose_heir(name, address) {
    if (address != "" && must_give_up(name, address)) return Holder[address]
    if (Interface[name, "upper"] == "") return name
    # It already is a port and its address does not run, so moving that would bring it to life.
    if (address == "" && is_bridge_port(name, "") && !Node["pending", name]) return name
    while (Interface[name, "upper"] != "") name = Interface[name, "upper"]
    return name
}

# Two interfaces may share an address: a bridge of routed guests has that of the
# uplink. An undescribed interface keeps its copy if a described one has one too.
function must_give_up(name, address,    settings, i) {
    if (has_address(File, Holder[address], address) || has_address(Wanted, name, address)) return 0
    if (Interface[name, "described"]) return 1
    for (i = select_settings(File, "", "address", settings); i > 0; i--)
        if (get_address(settings[i]) == address && Interface[get_owner(settings[i]), "described"]) return 0
    return 1
}

function has_address(file, name, address,    settings, i) {
    for (i = select_settings(file, name, "address", settings); i > 0; i--)
        if (get_address(settings[i]) == address) return 1
    return 0
}

# Works on a snapshot, because an heir may be passing on addresses of its own.
function move_addresses(    lines, count, i, name, is_split) {
    count = select_lines(File, "auto", lines)
    for (i = 1; i <= count; i++) rename_labels(lines[i])

    count = select_lines(File, "iface", lines)
    for (i = 1; i <= count; i++) {
        name = Stanza[lines[i], "label"]
        if ((name in Heir) && !is_split[name]++) split_off_link_lines(name)
    }
    for (i = 1; i <= count; i++) {
        name = Stanza[lines[i], "name"]
        if (name in Heir) move_stanza(lines[i], name, Heir[name])
    }
}

# "auto eth0:1" becomes "auto vmbr0:1". Classic ifupdown needs the interface up before its label.
function rename_labels(line,    text, labels, label, name, heir) {
    text = Line[line, "text"]
    for (labels = Line[line, "words"]; labels != ""; labels = drop_first_word(labels)) {
        label = get_first_word(labels)
        name = strip_label(label)
        if (label == name || !(name in Heir)) continue
        heir = Heir[name]
        text = replace_word(text, label, (Classic ? heir " " : "") heir substr(label, length(name) + 1))
    }
    rewrite_line(line, text)
}

# The interface gets a new stanza at the end of the file for what stays with the device.
function split_off_link_lines(name,    lines, count, i, hooks, hook_count, stays) {
    count = select_lines(File, "option hook", lines)
    for (i = 1; i <= count; i++) {
        if (Stanza[Line[lines[i], "stanza"], "label"] != name) continue
        if (Line[lines[i], "type"] == "hook") hooks[++hook_count] = lines[i]
        else stays[lines[i]] = is_link_line(lines[i])
    }
    choose_staying_hooks(hooks, hook_count + 0, name, stays)

    append_stanza("iface " name " inet manual")
    for (i = 1; i <= count; i++) {
        if (!stays[lines[i]]) continue
        if (uses_options(lines[i], "address")) refuse_line(lines[i])
        delete_line(lines[i])
        link_line(lines[i], Line[File, "previous"])
    }
}

function is_link_line(line) {
    return count_in_scope(line, "link") && !count_in_scope(line, "address") && !count_in_scope(line, "unknown")
}

function move_stanza(stanza, old, new,    label, lines, count, i) {
    label = Stanza[stanza, "label"]
    rewrite_line(stanza, replace_word(Line[stanza, "text"], label, new substr(label, length(old) + 1)))
    Interface[new, "is_heir"] = Interface[new, "changed"] = 1
    if (!has_known_method(stanza) || has_word(Line[stanza, "words"], "inherits")) refuse_line(stanza)
    count = select_body(stanza, lines)
    for (i = 1; i <= count; i++) {
        if (count_in_scope(lines[i], "unknown")) refuse_line(lines[i])
        if (Line[lines[i], "type"] == "hook") move_hook(lines[i], old, new)
    }
}

# Other methods, such as ppp and tunnel, create the device as well.
function has_known_method(stanza) {
    return is_dynamic(stanza) || has_word("static manual loopback", Stanza[stanza, "method"]) ||
        Stanza[stanza, "method"] == ""
}

# An heir may already have a manual stanza. Proxmox VE would take the method of the last one for the whole interface
# (__read_etc_network_interfaces in PVE::Network::Interfaces), so the manual ones join the stanza with the addresses.
function join_heir_stanzas(    stanzas, count, i, name, kept, is_passed) {
    count = select_lines(File, "iface", stanzas)
    for (i = 1; i <= count; i++) {
        name = Stanza[stanzas[i], "label"]
        if (!Interface[name, "is_heir"] || Stanza[stanzas[i], "family"] != "inet") continue
        if (!kept[name] || is_plain_manual(kept[name]) && !is_plain_manual(stanzas[i])) kept[name] = stanzas[i]
    }
    for (i = 1; i <= count; i++) {
        name = Stanza[stanzas[i], "label"]
        if (stanzas[i] == kept[name]) is_passed[name] = 1
        else if (kept[name] && is_plain_manual(stanzas[i])) join_stanza(stanzas[i], kept[name], is_passed[name])
    }
}

function is_plain_manual(stanza) {
    return Stanza[stanza, "family"] == "inet" && Stanza[stanza, "method"] == "manual" &&
        !has_word(Line[stanza, "words"], "inherits")
}

# Moves the lines of STANZA into KEPT, in the order of the file. A comment after a blank line is not part of it.
function join_stanza(stanza, kept, is_below,    name, was_started, lead_in, previous, lines, count, i) {
    name = Stanza[stanza, "name"]
    was_started = is_started(File, name)
    lead_in = Line[stanza, "previous"]
    previous = is_below ? find_last_line(kept) : kept
    count = select_body(stanza, lines)
    while (count && lines[count] != find_last_line(stanza)) count--
    for (i = 1; i <= count; i++) {
        delete_line(lines[i])
        link_line(lines[i], previous)
        previous = lines[i]
    }
    delete_stanza_header(stanza)
    if (!was_started || is_started(File, name)) return
    if (Line[lead_in, "keyword"] == "auto" && Line[lead_in, "words"] == name) delete_stanza_header(lead_in)
    ensure_auto(kept)
}

# Returns the last option or hook of the stanza, or the last comment that directly follows it, or else its first line.
function find_last_line(stanza,    lines, count, i, last) {
    last = stanza
    count = select_body(stanza, lines)
    for (i = 1; i <= count; i++) {
        if (Line[lines[i], "type"] != "comment") last = lines[i]
        else if (Line[lines[i], "keyword"] != "" && Line[lines[i], "previous"] == last) last = lines[i]
    }
    return last
}

# The blank line above goes too, unless it still separates two stanzas.
function delete_stanza_header(line,    previous, following) {
    previous = Line[line, "previous"]
    following = Line[line, "next"]
    delete_line(line)
    if (previous != File && Line[previous, "keyword"] == "" && Line[following, "keyword"] == "") unlink_line(previous)
}
