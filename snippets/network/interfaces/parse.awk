# From text to the model. Edits never patch the fields of a line: they give it
# a new text and parse that, so text and meaning cannot diverge.
#
# The variable Classic is true if classic ifupdown reads the file, and false for ifupdown2.

# Takes one physical line. Neither a line nor a stanza continues in a file with another PATH.
function read_line(file, text, path,    line, is_same_file) {
    line = Line[file, "previous"]
    is_same_file = Line[line, "path"] == path
    if (is_same_file && is_continued(line)) {
        parse_line(line, Line[line, "text"] "\n" text)
    } else {
        line = append_line(file, "")
        Line[line, "path"] = path
        if (!is_same_file) Line[line, "stanza"] = 0
        parse_line(line, text)
    }
    Line[line, "original"] = Line[line, "text"]
}

# Returns true if the current record comes from the operand "-".
function is_standard_input() {
    return FILENAME == "-" || FILENAME == ""
}

# A backslash at the end continues a line. ifupdown2 also continues a comment, and skips any white
# space after the backslash, blank lines included (process_interfaces in networkinterfaces.py).
function is_continued(line) {
    if (Classic) return Line[line, "type"] != "comment" && Line[line, "text"] ~ /\\\r?$/
    return Line[line, "text"] ~ /\\[ \t\r\n]*$/
}

function read_described_line(file, text,    is_optional) {
    is_optional = sub(/ # if new$/, "", text)
    Line[append_line(file, text), "optional"] = is_optional
}

function parse_line(line, text,    words, type) {
    words = squeeze_spaces(text)
    type = classify_line(get_first_word(words), Line[line, "stanza"])
    Line[line, "text"] = text
    Line[line, "type"] = type
    Line[line, "keyword"] = normalize_key(get_first_word(words))
    Line[line, "words"] = drop_first_word(words)
    Line[line, "settings"] = ""
    Line[line, "unclear"] = has_stray_backslash(line)

    if (type == "iface") parse_stanza(line)
    else if (type == "option") parse_option(line)
    else if (type == "hook") parse_hook(line)
    else if (type != "comment") Line[line, "stanza"] = 0
}

# Returns true if a backslash has swallowed the start of another stanza, which cannot have been meant.
function has_stray_backslash(line) {
    return Line[line, "type"] != "comment" && Line[line, "text"] ~ /\n[ \t]*(iface|auto|allow-[a-z]+)[ \t]/
}

function classify_line(word, stanza) {
    if (word == "" || word ~ /^#/) return "comment"
    if (word == "iface") return "iface"
    if (word == "auto" || word ~ /^allow-/) return "auto"
    if (!stanza || has_word("mapping rename source source-directory no-auto-down no-scripts vlan", word))
        return "directive"
    return has_word("pre-up up post-up pre-down down post-down", normalize_key(word)) ? "hook" : "option"
}

# ifupdown2 allows a bare "iface NAME", without family and method.
function parse_stanza(line,    parts) {
    split(Line[line, "words"], parts, " ")
    Line[line, "stanza"] = line
    Stanza[line, "label"] = parts[1] ""
    Stanza[line, "name"] = strip_label(parts[1])
    Stanza[line, "family"] = parts[2] == "inet6" ? "inet6" : "inet"
    Stanza[line, "method"] = parts[3] ~ /^#/ || parts[2] ~ /^#/ ? "" : parts[3] ""
}

function strip_label(label) {
    sub(/:.*/, "", label)
    return label ""
}

function parse_option(line,    key, words, setting) {
    key = Line[line, "keyword"]
    words = Line[line, "words"]
    setting = create_setting(line, Line[line, "text"], get_option_scope(key))
    if (key == "address") parse_address_option(setting, line)
    else if (key == "gateway") parse_gateway_option(setting, line)
    else define_setting(setting, key, "", normalize_value(key, words), "")

    if (key == "netmask") apply_netmask(line)
    # Open vSwitch has its own idea of ports, VLANs and the MTU.
    if (key ~ /^ovs-/) Line[line, "unclear"] = 1
}

function parse_address_option(setting, line,    words, cidr) {
    words = Line[line, "words"]
    sub(/ #.*/, "", words)
    cidr = parse_cidr(get_first_word(words), find_netmask(line))
    define_setting(setting, "address", cidr, "", drop_first_word(words))
    if (cidr == "") Line[line, "unclear"] = 1
}

function parse_gateway_option(setting, line,    words, router, family) {
    words = Line[line, "words"]
    sub(/ #.*/, "", words)
    router = get_first_word(words)
    family = is_ipv6(router) ? "inet6" : "inet"
    define_setting(setting, "gateway", family, parse_address(router), drop_first_word(words))
}

# A netmask belongs to the address above it, so that line now means something else.
function apply_netmask(line,    above) {
    above = find_address_or_netmask(line, "previous")
    if (Line[above, "keyword"] == "address") parse_line(above, Line[above, "text"])
}

# Falls back on a netmask above the address, unless that has an address above it in turn.
function find_netmask(line,    near) {
    near = find_address_or_netmask(line, "next")
    if (Line[near, "keyword"] != "netmask") {
        near = find_address_or_netmask(line, "previous")
        if (Line[near, "keyword"] != "netmask" || find_address_or_netmask(near, "previous")) return ""
    }
    return get_first_word(Line[near, "words"])
}

# Returns the nearest such line of the same stanza in DIRECTION (next or previous), or 0.
function find_address_or_netmask(line, direction,    stanza) {
    stanza = Line[line, "stanza"]
    for (line = Line[line, direction]; stanza && Line[line, "stanza"] == stanza; line = Line[line, direction])
        if (has_word("address netmask", Line[line, "keyword"])) return line
    return 0
}

function parse_hook(line,    commands, count, i) {
    count = split_commands(Line[line, "text"], commands)
    for (i = 1; i <= count; i++) parse_hook_command(line, commands[i])
}

function parse_hook_command(line, text,    words, setting, command, device) {
    words = get_command_words(text)
    setting = create_setting(line, text, get_command_scope(words))
    define_setting(setting, Line[line, "keyword"] ~ /down$/ ? "teardown" : "command", words, "", "")
    if (Setting[setting, "key"] == "teardown" || !parse_network_command(words, command)) return

    device = command["device"]
    if (is_iface_variable(device) || strip_label(device) == get_interface(line)) device = ""
    if (command["kind"] == "set-mtu") command["subject"] = device
    else if (device != "") return
    define_setting(setting, command["kind"], command["subject"], command["value"], command["rest"])
}

# A program that we do not know follows the addresses. If it is called with the name of the
# interface, the query unknown-commands reports it.
function get_command_scope(words,    class) {
    class = classify_command(words)
    return class == "mixed" ? "unknown" : class == "unknown" ? "address" : class
}

function create_setting(line, text, scope,    setting) {
    setting = ++LastId
    Setting[setting, "line"] = line
    Setting[setting, "text"] = text
    Setting[setting, "scope"] = scope
    Line[line, "settings"] = append_word(Line[line, "settings"], setting)
    return setting
}

function define_setting(setting, key, subject, value, rest) {
    Setting[setting, "key"] = key
    Setting[setting, "subject"] = subject
    Setting[setting, "value"] = value
    Setting[setting, "rest"] = rest
}

# Returns the text of a line with its continuation lines joined.
function format_logical_line(line,    text) {
    text = Line[line, "text"]
    gsub(/\\[ \t\r\n]*\n[ \t\r]*/, " ", text)
    if (Line[line, "type"] != "comment" || !Classic) sub(/\\[ \t\r]*$/, "", text)
    return text
}
