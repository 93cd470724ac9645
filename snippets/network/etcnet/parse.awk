# From text to the model. Edits never patch the meaning of a line: they give it
# a new text and parse that, so text and meaning cannot diverge.

# Takes one line as "grep -H" prints it in /etc/net/ifaces: "NAME/FILE:TEXT".
function read_file_line(record,    at, name, file, text, last) {
    at = index(record, "/")
    name = substr(record, 1, at - 1)
    record = substr(record, at + 1)
    at = index(record, ":")
    file = substr(record, 1, at - 1)
    text = substr(record, at + 1)
    if (file ~ /~$|[.]rpm/) return    # etcnet skips backup files (source_optfile in its functions)

    if (!has_word(Interfaces, name)) Interfaces = append_word(Interfaces, name)
    if (file ~ /^options/ && !((name, file) in Original)) OptionFiles[name] = append_word(OptionFiles[name], file)
    Original[name, file] = Original[name, file] text "\n"
    last = find_last_line(name, file, "")
    if (last && Line[last, "is_unfinished"]) parse_line(last, Line[last, "text"] "\n" text)
    else append_line(name, file, text)
}

function parse_line(line, text,    file, words) {
    file = Line[line, "file"]
    Line[line, "text"] = text
    define_line(line, "", "")
    Line[line, "router"] = Line[line, "metric"] = Line[line, "attributes"] = ""
    Line[line, "unclear"] = Line[line, "is_unfinished"] = 0
    Line[line, "is_rejected"] = file ~ /^(ip|sysctl)/ && has_inline_comment(text)
    if (file ~ /^options/) {
        parse_option(line, text)
        return
    }
    words = get_code(text)
    if (words == "" || (file == "resolv.conf" && words ~ /^;/)) return
    define_line(line, "other", words)
    if (file ~ /address$/) parse_address_line(line, words)
    else if (file ~ /route$/) parse_route_line(line, words)
    else if (file == "iplink" && has_word(words, "mtu")) define_line(line, "mtu", find_word_after(words, "mtu"))
    else if (file != "iplink") parse_plain_line(line, words)
}

function define_line(line, key, value) {
    Line[line, "key"] = key
    Line[line, "value"] = value
}

# Returns the words of a line without its comment.
function get_code(text) {
    return squeeze_spaces(substr(text, 1, measure_code(text)))
}

function measure_code(text) {
    return match(text, /(^|[ \t]+)#/) ? RSTART - 1 : length(text)
}

# etcnet skips only lines with "#" in the first column (DENOISE in its functions).
function has_inline_comment(text) {
    return text !~ /^#/ && measure_code(text) < length(text)
}

# The line holds the arguments of "ip address add dev NAME". The CIDR is "" if we cannot read it.
function parse_address_line(line, words) {
    sub(/^local /, "", words)
    define_line(line, "address", parse_cidr(get_first_word(words), ""))
}

# The line holds the arguments of "ip route"; etcnet supplies a missing verb and device
# (config_ipv4_routes_rules in functions-ipv4). Only a plain route through this interface in the
# main table can be a described one, so any other route stays an "other" line.
function parse_route_line(line, words,    destination, device, table) {
    sub(/^(add|append|replace|change) /, "", words)
    sub(/^to /, "", words)
    sub(/^unicast /, "", words)
    destination = get_first_word(words)
    if (destination == "default" || destination == "0/0")
        destination = Line[line, "file"] == "ipv6route" ? "::/0" : "0.0.0.0/0"
    destination = parse_cidr(destination, "")
    device = find_word_after(words, "dev")
    table = find_word_after(words, "table")
    if (destination == "" || words ~ / (nexthop|from|tos) / || (table != "" && table != "main")) return
    if (device != "" && !has_word(Line[line, "interface"] " $NAME ${NAME}", device)) return

    define_line(line, "route", destination)
    Line[line, "router"] = parse_address(find_word_after(words, "via"))
    Line[line, "metric"] = find_word_after(words, "metric")
    Line[line, "attributes"] = drop_pair(drop_pair(drop_first_word(words), "via"), "dev")
}

function parse_plain_line(line, words,    value) {
    if (Line[line, "file"] ~ /^sysctl[.]conf/) sub(/ ?= ?/, " ", words)
    value = drop_first_word(words)
    if (get_first_word(words) == "nameserver" && parse_address(value) != "") value = parse_address(value)
    define_line(line, get_first_word(words), value)
}

# bash sources the options files. We understand one assignment on a line. Any
# other shell code is kept as it is, and is unclear if it could affect our options.
function parse_option(line, text,    word, rest, key) {
    Line[line, "is_unfinished"] = scan_shell_words(text, word)
    if (word[1] == "export") scan_shell_words(substr(text, index(text, "export") + length("export")), word)
    if (word[1] == "" && !Line[line, "is_unfinished"]) return

    key = match(word[1], /^[A-Za-z_][A-Za-z0-9_]*=/) ? substr(word[1], 1, RLENGTH - 1) : ""
    rest = word[2]
    if (key != "" && rest == "") {
        define_line(line, key, squeeze_spaces(substr(word[1], length(key "=") + 1)))
        Line[line, "unclear"] = assigns_our_option(key "=") && word[1] ~ /[$`']/
    } else {
        define_line(line, "other", squeeze_spaces(word[1] " " rest))
        Line[line, "unclear"] = assigns_our_option(Line[line, "value"])
    }
    if (Line[line, "is_unfinished"]) Line[line, "unclear"] = 1    # stays so only if the file ends here
}

function assigns_our_option(code) {
    return (" " code) ~ /[^A-Za-z0-9_](TYPE|HOST|VID|BOOTPROTO|ONBOOT|DISABLED|CONFIG_IPV[46]|BOND(MODE|OPTIONS))[+]?=/
}

# Sets WORD[1] to the first shell word of TEXT and WORD[2] to all further ones, without quotes
# and comment. Returns true if an open quote or a backslash continues TEXT on the next line.
function scan_shell_words(text, word,    i, char, quote, at, is_word_start) {
    word[1] = word[2] = quote = ""
    at = is_word_start = 1
    for (i = 1; i <= length(text); i++) {
        char = substr(text, i, 1)
        if (quote == "" && char == "#" && is_word_start) return 0
        is_word_start = quote == "" && index(" \t\r;", char) > 0
        if (is_word_start) {
            if (word[1] != "") at = 2
            if (word[2] != "") word[2] = word[2] " "
        } else if (char == "\\" && quote != "'") {
            if (++i > length(text)) return 1
            if (substr(text, i, 1) != "\n") word[at] = word[at] substr(text, i, 1)
        } else if (char == quote || (quote == "" && (char == "'" || char == "\""))) {
            quote = quote == "" ? char : ""
        } else {
            word[at] = word[at] char
        }
    }
    return quote != ""
}
