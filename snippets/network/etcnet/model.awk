# The model of etcnet's configuration: one directory for each interface below
# /etc/net/ifaces, with one file for each kind of setting, and one setting on each line.
# awk has no records, so each line is a number that indexes the table Line.
#
# Interfaces          the names of the directories, in the order in which they were read
# Lines[NAME, FILE]   the lines of a file, as a list of words
# Line[line, FIELD]
#   interface, file   where the line is now
#   text              as it will be printed; an option may span several physical lines
#   key, value        what it sets, in canonical form. A comment has no key.
#                       file              key          value
#                       options           the option   its value, without quotes
#                       ipv[46]address    address      CIDR
#                       ipv[46]route      route        destination as a CIDR
#                       iplink            mtu          size
#                       any other         first word   remaining words
#                     A line that does not fit its file's row has the key "other" and all its words as value.
#   router, metric    of a route
#   attributes        of a route: its words besides the destination, the router and the device
#   unclear           true if the line may set an option that we rely on, in a way that we cannot read
#   is_rejected       true if etcnet passes its comment on to ip or sysctl, so that the line has no effect
#   is_unfinished     true if an open quote or a backslash continues the option on the next physical line
#   mark              of a wanted line: when to write it (main.awk)
#   is_moved          true if an edit has moved it here from another interface
#   is_described      true if an edit has found it to be a described line
#
# Original[NAME, FILE]    the text of a file as it was read
# OptionFiles[NAME]       the files with options, such as options.d/ipv6, in the order in which they were read

BEGIN {
    LastLine = 0
    Interfaces = ""
}

function create_line(name, file, text,    line) {
    line = ++LastLine
    Line[line, "interface"] = name
    Line[line, "file"] = file
    parse_line(line, text)
    return line
}

function append_line(name, file, text,    line) {
    line = create_line(name, file, text)
    link_last(line)
    return line
}

function link_last(line,    file) {
    file = get_file_key(line)
    Lines[file] = append_word(Lines[file], line)
}

function link_first(line,    file) {
    file = get_file_key(line)
    Lines[file] = Lines[file] == "" ? line "" : line " " Lines[file]
}

function link_before(line, successor,    file, lines) {
    file = get_file_key(line)
    lines = " " Lines[file] " "
    sub(" " successor " ", " " line " " successor " ", lines)
    Lines[file] = squeeze_spaces(lines)
}

function unlink_line(line,    file, lines) {
    file = get_file_key(line)
    lines = " " Lines[file] " "
    sub(" " line " ", " ", lines)
    Lines[file] = squeeze_spaces(lines)
}

function get_file_key(line) {
    return Line[line, "interface"] SUBSEP Line[line, "file"]
}

# Fills FOUND[1..n] with the lines of a file that have KEY, or with all its lines if KEY is "",
# and returns n. The result is a snapshot, so callers may edit the file as they walk through it.
function select_lines(name, file, key, found,    all, total, i, count) {
    total = split(Lines[name, file], all, " ")
    count = 0
    for (i = 1; i <= total; i++)
        if (key == "" || Line[all[i], "key"] == key) found[++count] = all[i]
    return count
}

# Where a file sets something twice, the last line counts. Returns 0 if there is none.
function find_last_line(name, file, key,    lines, count) {
    count = select_lines(name, file, key, lines)
    return count ? lines[count] : 0
}

# Returns the MTU that the interface's iplink sets, or "".
function get_mtu(name,    line) {
    line = find_last_line(name, "iplink", "mtu")
    return line && !Line[line, "is_rejected"] ? Line[line, "value"] : ""
}

function get_file_text(name, file,    lines, count, i, text) {
    count = select_lines(name, file, "", lines)
    text = ""
    for (i = 1; i <= count; i++) text = text Line[lines[i], "text"] "\n"
    return text
}

# Returns the value that etcnet uses for an option: that of the interface, or else the default for
# its type, or else the general default (pickup_options in etcnet's functions).
function get_option(name, key,    line) {
    line = find_option_line(name, "options", key)
    if (!line) line = find_option_line("default", "options-" get_type(name), key)
    if (!line) line = find_option_line("default", "options", key)
    return line ? Line[line, "value"] : ""
}

# The files in the directory FILE.d override FILE.
function find_option_line(name, file, key,    files, i, line) {
    for (i = split(OptionFiles[name], files, " "); i > 0; i--) {
        line = index(files[i], file ".d/") == 1 ? find_last_line(name, files[i], key) : 0
        if (line) return line
    }
    return find_last_line(name, file, key)
}

# Without TYPE, etcnet takes the letters before the first digit of the name (name2type in its functions).
function get_type(name,    line) {
    line = find_option_line(name, "options", "TYPE")
    if (line) return Line[line, "value"]
    sub(/[0-9].*/, "", name)
    return name
}

# is_yes and is_no in etcnet's functions.
function is_yes(value) {
    return has_word("yes true on y 1", tolower(value))
}

function is_no(value) {
    return has_word("no false off n 0", tolower(value))
}

# BOOTPROTO lists the methods that etcnet tries, as in "dhcp-static". "dhcp6" is for IPv6 only.
function asks_for_lease(method) {
    return method ~ /^(dhcp|ipv4ll)/ && method !~ /dhcp6/
}

# etcnet reads ipv4address only if "static" is among the methods (config-ipv4).
function ignores_static_addresses(method) {
    return asks_for_lease(method) && method !~ /static/
}

# Only these methods always apply ipv6address (config-ipv6). "" stands for etcnet's default, "static".
function applies_static_ipv6(method) {
    return method == "" || method ~ /^(dhcp[-, ])?static$/
}
