# The model of a file in the format of interfaces(5).
#
# A file is a circular list of lines. awk has no records, so each line and
# each setting is a number that indexes one of these tables.
#
# Line[line, FIELD]
#   text      as it will be printed, including continuation lines
#   original  as it was read; "" for a line that we have added
#   path      the file that it was read from
#   type      comment (or blank), iface, auto, option, hook, or directive (any other line)
#   keyword   the first word, in canonical spelling
#   words     the remaining words
#   stanza    the iface line that it belongs to, or 0
#   settings  its settings, as a list of words
#   unclear   true if we cannot tell what it does to its interface
#   optional  true for a described line that ends in "# if new"
#   next, previous
#
# Stanza[iface line, FIELD]
#   name        the interface: eth0 for both eth0 and eth0:1
#   label       the name as written
#   family      inet or inet6
#   method      static, manual, dhcp and so on
#   last_added  the last line that we have added at its top
#
# Setting[setting, FIELD]: an option, or one of the shell commands in a hook.
# "gateway G" and "up ip route add default via G" yield the same setting.
#   line      the line that contains it
#   text      its share of that line
#   scope     what becomes of it when the addresses move to another interface:
#             link     it stays with the device
#             address  it follows the addresses
#             neutral  it can do either (logger, sleep)
#             unknown  we cannot tell, so the move is refused
#   key       subject                 value
#   address   the address, as CIDR    -
#   gateway   inet or inet6           the router
#   route     the destination         the router, if any
#   set-mtu   the device, "" for own  the size
#   command   its words               -            (any other command on the way up)
#   teardown  its words               -            (a command on the way down)
#   KEYWORD   -                       the value    (any other option)
#   rest      further words that key, subject and value do not hold

function create_file(    file) {
    file = ++LastId
    Line[file, "next"] = Line[file, "previous"] = file
    return file
}

function insert_line(previous, text,    line) {
    line = ++LastId
    link_line(line, previous)
    parse_line(line, text)
    return line
}

function append_line(file, text) {
    return insert_line(Line[file, "previous"], text)
}

# The line joins the stanza of the one before it.
function link_line(line, previous) {
    Line[line, "stanza"] = Line[previous, "stanza"]
    join_lines(line, Line[previous, "next"])
    join_lines(previous, line)
}

function unlink_line(line) {
    join_lines(Line[line, "previous"], Line[line, "next"])
}

function join_lines(first, second) {
    Line[first, "next"] = second
    Line[second, "previous"] = first
}

# The select_ functions fill FOUND[1..n] in file order and return n. The result
# is a snapshot, so callers may edit the file as they walk through it.

function select_lines(file, types, found,    line, count) {
    for (line = Line[file, "next"]; line != file; line = Line[line, "next"])
        if (has_word(types, Line[line, "type"])) found[++count] = line
    return count + 0
}

function select_body(stanza, found,    line, count) {
    for (line = Line[stanza, "next"]; Line[line, "stanza"] == stanza; line = Line[line, "next"])
        found[++count] = line
    return count + 0
}

function select_line_settings(line, found) {
    return split(Line[line, "settings"], found, " ")
}

# Searches all stanzas of the interface NAME, or the whole file if NAME is "".
function select_settings(file, name, keys, found,    line, settings, total, i, count) {
    for (line = Line[file, "next"]; line != file; line = Line[line, "next"]) {
        if (name != "" && get_interface(line) != name) continue
        total = select_line_settings(line, settings)
        for (i = 1; i <= total; i++)
            if (has_word(keys, Setting[settings[i], "key"])) found[++count] = settings[i]
    }
    return count + 0
}

# Like select_settings, but only options, and only in stanzas with the label and family of STANZA.
function select_options(file, stanza, keys, found,    settings, total, i, count) {
    total = select_settings(file, Stanza[stanza, "name"], keys, settings)
    for (i = 1; i <= total; i++)
        if (is_option(settings[i]) && is_in_like_stanza(settings[i], stanza)) found[++count] = settings[i]
    return count + 0
}

# Like select_settings, but only the options of this one stanza.
function select_own_options(stanza, keys, found,    lines, total, i, count) {
    total = select_body(stanza, lines)
    for (i = 1; i <= total; i++)
        if (Line[lines[i], "type"] == "option" && has_word(keys, Line[lines[i], "keyword"]))
            found[++count] = get_last_setting(lines[i])
    return count + 0
}

# Returns the first such stanza, or 0. If FAMILY is "", any will do.
function find_stanza(file, label, family,    stanzas, count, i) {
    count = select_lines(file, "iface", stanzas)
    for (i = 1; i <= count; i++)
        if (Stanza[stanzas[i], "label"] == label && (family == "" || Stanza[stanzas[i], "family"] == family))
            return stanzas[i]
    return 0
}

# Sets STARTS[name] for each interface that an auto or allow- line brings up. ifupdown2 ignores
# such a line below the last stanza of the interface (parse_iface in networkinterfaces.py).
function collect_started_interfaces(file, starts,    lines, count, i, names, j, is_listed) {
    count = select_lines(file, "auto iface", lines)
    for (i = 1; i <= count; i++) {
        if (Line[lines[i], "type"] == "auto") {
            for (j = split(Line[lines[i], "words"], names, " "); j > 0; j--) {
                is_listed[names[j]] = 1
                if (Classic) starts[names[j]] = 1
            }
        } else if ((get_interface(lines[i]) in is_listed) || (!Classic && ("all" in is_listed))) {
            starts[get_interface(lines[i])] = 1
        }
    }
}

function is_started(file, name,    starts) {
    collect_started_interfaces(file, starts)
    return name in starts
}

# Returns the value of the first option KEY of the interface NAME, or "".
function find_value(file, name, key,    settings) {
    return select_settings(file, name, key, settings) ? Setting[settings[1], "value"] : ""
}

function find_own_value(stanza, key,    options) {
    return select_own_options(stanza, key, options) ? Setting[options[1], "value"] : ""
}

function get_last_setting(line,    settings, count) {
    count = select_line_settings(line, settings)
    return settings[count]
}

function get_interface(line) {
    return Stanza[Line[line, "stanza"], "name"]
}

# Returns the interface whose stanza contains SETTING.
function get_owner(setting) {
    return get_interface(Setting[setting, "line"])
}

function get_stanza(setting) {
    return Line[Setting[setting, "line"], "stanza"]
}

function get_address(setting) {
    return strip_prefix(Setting[setting, "subject"])
}

function is_added(line) {
    return Line[line, "original"] == ""
}

function is_option(setting) {
    return Line[Setting[setting, "line"], "type"] == "option"
}

# Returns true if SETTING is in a stanza with the label and family of STANZA.
function is_in_like_stanza(setting, stanza,    own) {
    own = get_stanza(setting)
    return Stanza[own, "label"] == Stanza[stanza, "label"] && Stanza[own, "family"] == Stanza[stanza, "family"]
}

function count_in_scope(line, scope,    settings, i, count) {
    for (i = select_line_settings(line, settings); i > 0; i--)
        if (Setting[settings[i], "scope"] == scope) count++
    return count + 0
}
