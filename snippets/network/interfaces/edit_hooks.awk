# Dividing the hooks of an interface between the device and the heir of its addresses (edit_moves.awk).
#
# On the way up, all hooks of the device run before those of its heir; on the way down, after them. So a hook may
# stay with the device only if it needs none of the hooks that it would overtake. "Before" and "after" refer to the
# way up here, and are reversed for the way down.

# Sets STAYS[line] for each of HOOKS[1..count] that stays with the device NAME.
function choose_staying_hooks(hooks, count, name, stays,    i) {
    for (i = 1; i <= count; i++) stays[hooks[i]] = is_link_line(hooks[i])
    while (keep_one_dependency(hooks, count, name, stays)) continue
}

# Reunites one staying hook with a moving hook that it may need. Returns false if there is no such pair. A pre-up
# command may create the device, or need it to be down, so there the earlier hook stays. Otherwise the later one moves.
function keep_one_dependency(hooks, count, name, stays,    i, j, earlier, later) {
    for (i = 1; i <= count; i++)
        for (j = 1; j <= count; j++) {
            earlier = hooks[i]
            later = hooks[j]
            if (stays[earlier] || !stays[later] || !runs_before(earlier, later, i < j)) continue
            if (get_hook_rank(later) > 1) {
                if (is_self_contained(earlier) && configures_only(later, name)) continue
                if (names_interface(Line[later, "text"], name) && !exists_before_heir(name)) refuse_line(later)
                stays[later] = 0
                return 1
            }
            if (is_self_contained(earlier) && (configures_only(later, name) || needs_heir(earlier, name))) continue
            if (needs_heir(earlier, name)) refuse_line(earlier)
            stays[earlier] = 1
            return 1
        }
    return 0
}

# IS_ABOVE says whether LINE is above OTHER in the file.
function runs_before(line, other, is_above) {
    if (line == other || is_teardown(line) != is_teardown(other)) return 0
    if (get_hook_rank(line) != get_hook_rank(other)) return get_hook_rank(line) < get_hook_rank(other)
    return is_teardown(line) ? !is_above : is_above
}

function is_teardown(line) {
    return Line[line, "keyword"] ~ /down$/
}

# For classic ifupdown, post-up is another name for up, and pre-down for down (interfaces(5)).
function get_hook_rank(line) {
    if (has_word("pre-up post-down", Line[line, "keyword"])) return 1
    return Classic || has_word("up down", Line[line, "keyword"]) ? 2 : 3
}

# Returns true if LINE is known to prepare nothing for a later command that configures the device.
function is_self_contained(line,    settings, i, words, program) {
    for (i = select_line_settings(line, settings); i > 0; i--) {
        words = get_command_words(Setting[settings[i], "text"])
        program = get_first_word(words)
        if (!has_word("address neutral", classify_command(words)) || has_word("modprobe sleep", program)) return 0
        if (program == "ip" && !is_about_addresses(skip_ip_options(drop_first_word(words)))) return 0
    }
    return 1
}

# Takes the arguments of ip. Other objects, such as tunnel and netns, create something that a link command can refer to.
function is_about_addresses(arguments,    object) {
    object = get_first_word(arguments)
    return is_abbreviation(object, "address") || is_abbreviation(object, "route") || is_abbreviation(object, "rule") ||
        is_abbreviation(object, "neighbour") || object == "neighbor"
}

# Returns true if each command of LINE that matters is a link command for the interface NAME.
function configures_only(line, name,    settings, i) {
    for (i = select_line_settings(line, settings); i > 0; i--)
        if (Setting[settings[i], "scope"] != "neutral" && !names_interface(Setting[settings[i], "text"], name)) return 0
    return is_link_line(line)
}

# Returns true if LINE has a command that is about the addresses of NAME, and names that interface.
function needs_heir(line, name,    settings, i) {
    for (i = select_line_settings(line, settings); i > 0; i--) {
        if (has_word("link neutral", Setting[settings[i], "scope"])) continue
        if (names_interface(Setting[settings[i], "text"], name)) return 1
    }
    return 0
}

function names_interface(text, name) {
    text = expand_iface_variable(text, name, 0)
    return rename_interface(text, name, "") != text || index(text, "/sys/class/net/" name "/") > 0
}

# A NIC always exists. A bridge, bond or VLAN is created in time only if its heir is built on it.
function exists_before_heir(name,    upper, options) {
    for (upper = name; upper != ""; upper = Interface[upper, "upper"])
        if (upper == Heir[name] || index(Heir[name], upper ".") == 1) return 1
    return name !~ /[.]/ && !select_settings(File, name, "bridge-ports bond-slaves vlan-raw-device", options)
}

function move_hook(line, old, new,    text) {
    if (uses_options(line, "link") || hides_device(line, old)) refuse_line(line)
    text = move_commands(Line[line, "text"], old, new)
    # Unlike a NIC, a bridge has no kernel settings before it is up.
    if (Line[line, "keyword"] == "pre-up" && has_kernel_setting(line)) sub(/pre[-_]up/, "post-up", text)
    rewrite_line(line, text)
}

function has_kernel_setting(line,    settings, i) {
    for (i = select_line_settings(line, settings); i > 0; i--)
        if (Setting[settings[i], "subject"] ~ /net[.\/]ipv[46][.\/](conf|neigh)[.\/]/) return 1
    return 0
}

# A hook gets the options of its own stanza as variables, such as $IF_ADDRESS. Returns true if LINE uses one of SCOPE.
function uses_options(line, scope,    text, key) {
    text = Line[line, "text"]
    while (match(text, /[$][{]?IF_[A-Z0-9_]+/)) {
        key = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        sub(/^[${]+IF_/, "", key)
        if (get_option_scope(normalize_key(key)) == scope) return 1
    }
    return 0
}

# Returns true if LINE derives another name from that of the interface NAME, as in ${IFACE#en}, or if it may
# pass that name to a link command in another variable while the rest of the line is about the heir.
function hides_device(line, name,    settings, i, text, has_variable, may_assign) {
    for (i = select_line_settings(line, settings); i > 0; i--) {
        if (is_comment(Setting[settings[i], "text"])) continue
        text = expand_iface_variable(Setting[settings[i], "text"], name, 0)
        if (text ~ /[$][{](IFACE|LOGICAL)[^A-Za-z0-9_]/) return 1
        if (Setting[settings[i], "scope"] == "link" && text ~ /[$]/) has_variable = 1
        if (Setting[settings[i], "scope"] == "neutral" && names_interface(text, name)) may_assign = 1
    }
    return has_variable && may_assign && !is_link_line(line)
}
