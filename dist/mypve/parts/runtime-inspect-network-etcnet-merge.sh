# --- Only with etcnet: merging the description into its files
# A wanted line is NAME/FILE, a mark (one of : ? ~ +) that says when to write it, and its text. A state line is the "ip"
# command for one part of a network: $network_state has the described ones, and $network_lacks those not in effect.
# $own_now is the address that the node's name resolves to before the change.

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_model='
# --- network/etcnet/model.awk
# The model of etcnet'\''s configuration: one directory for each interface below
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
#                     A line that does not fit its file'\''s row has the key "other" and all its words as value.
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

# Returns the MTU that the interface'\''s iplink sets, or "".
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
# its type, or else the general default (pickup_options in etcnet'\''s functions).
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

# is_yes and is_no in etcnet'\''s functions.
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

# Only these methods always apply ipv6address (config-ipv6). "" stands for etcnet'\''s default, "static".
function applies_static_ipv6(method) {
    return method == "" || method ~ /^(dhcp[-, ])?static$/
}

# --- network/etcnet/parse.awk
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
        Line[line, "unclear"] = assigns_our_option(key "=") && word[1] ~ /[$`'\'']/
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
        } else if (char == "\\" && quote != "'\''") {
            if (++i > length(text)) return 1
            if (substr(text, i, 1) != "\n") word[at] = word[at] substr(text, i, 1)
        } else if (char == quote || (quote == "" && (char == "'\''" || char == "\""))) {
            quote = quote == "" ? char : ""
        } else {
            word[at] = word[at] char
        }
    }
    return quote != ""
}
'
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_edits='
# --- network/etcnet/edit.awk
# The edits, in their order. Whatever no edit touches is printed as it was read.
#
# Facts about the files as they were read, which survey_interface() records before any edit:
#   Method[NAME]    the value of BOOTPROTO
#   HadPort[NAME]   the bridge or bond listed a port
#   IsListed[NAME]  some described interface listed this one in HOST
#   Heir[NAME]      the interface that takes over its addresses, if that is another one
#
# Results:
#   Successor[ADDRESS]  the described address that replaces it
#   Refusals            the lines that prevent the change (print.awk)

function edit_files(    names, count, i) {
    count = split(Ours, names, " ")
    for (i = 1; i <= count; i++) survey_interface(names[i])
    for (i = 1; i <= count; i++) choose_heir(names[i])
    for (i = 1; i <= count; i++) choose_method(names[i])
    for (i = 1; i <= count; i++) {
        enable_interface(names[i])
        delete_ineffective_brctl_lines(names[i])
        comment_out_unused_addresses(names[i])
    }
    move_settings()
    for (i = 1; i <= count; i++) pass_on_mtu(names[i])
    for (i = 1; i <= count; i++) raise_mtu_of_new_port(names[i])

    # Addresses come first: a described route or name server may name the very address that is replaced.
    for (i = 1; i <= WantedCount; i++)
        if (Line[Wanted[i], "key"] == "address") ensure_address(Wanted[i])
    follow_replaced_addresses()
    for (i = 1; i <= WantedCount; i++)
        if (Line[Wanted[i], "key"] != "address") ensure_line(Wanted[i])
    for (i = 1; i <= count; i++) {
        prefer_described_addresses(names[i])
        override_disabling_defaults(names[i])
        pass_on_default_sysctls(names[i])
    }
    for (i = 1; i <= count; i++) separate_comments(names[i])
}

function survey_interface(name,    ports, i, lines, count) {
    Method[name] = (name, "options") in Original ? get_option(name, "BOOTPROTO") : ""
    for (i = split(get_option(name, "HOST"), ports, " "); i > 0; i--) HadPort[name] = IsListed[ports[i]] = 1
    if (ignores_static_addresses(Method[name])) return
    count = select_addresses(name, lines)
    for (i = 1; i <= count; i++) record_present_address(name, strip_prefix(Line[lines[i], "value"]))
}

# Like select_lines, for the addresses of both families.
function select_addresses(name, found,    ipv6, total, i, count) {
    count = select_lines(name, "ipv4address", "address", found)
    total = select_lines(name, "ipv6address", "address", ipv6)
    for (i = 1; i <= total; i++) found[++count] = ipv6[i]
    return count
}

# Deletes the options that keep etcnet from bringing the interface up at boot.
function enable_interface(name,    keys, i, last) {
    for (i = split("DISABLED NM_CONTROLLED SYSTEMD_CONTROLLED USE_HOTPLUG USE_PCMCIA KEEP_DOWN", keys, " "); i > 0; i--)
        while ((last = find_last_line(name, "options", keys[i])) && is_yes(Line[last, "value"])) unlink_line(last)
}

# The NetworkManager package sets these two in the default options.
function override_disabling_defaults(name) {
    if (is_yes(get_option(name, "NM_CONTROLLED"))) set_line(name, "options", "NM_CONTROLLED", "NM_CONTROLLED=no")
    if (is_yes(get_option(name, "DISABLED"))) set_line(name, "options", "DISABLED", "DISABLED=no")
}

# etcnet replaces AUTO with the name of the bridge only between two spaces, not next to a tab (create-bri).
function delete_ineffective_brctl_lines(name,    lines, i) {
    for (i = select_lines(name, "brctl", "", lines); i > 0; i--) {
        if (get_first_word(Line[lines[i], "value"]) != "AUTO" || Line[lines[i], "text"] ~ / AUTO /) continue
        unlink_line(lines[i])
        HadIneffectiveBrctl[name] = 1
    }
}

# Rewrites the last line of the file that has KEY, or else appends a line.
function set_line(name, file, key, text,    line) {
    line = find_last_line(name, file, key)
    if (line) parse_line(line, text)
    else append_line(name, file, text)
}

# True if the interface had a working file of this name, or has got one as an heir.
function is_existing_file(name, file) {
    if (file == "brctl" && (name in HadIneffectiveBrctl)) return 0
    return ((name, file) in Original) || ((name, file) in HasMovedLines)
}

# --- network/etcnet/edit_moves.awk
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

# --- network/etcnet/edit_addresses.awk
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

# --- network/etcnet/edit_options.awk
# Writing the described options, link settings and name servers. WANT is a wanted line.
# Each ensure_ function returns the line that now satisfies it, or 0 if it needs none.

function ensure_line(want,    key, line) {
    key = Line[want, "key"]
    if (is_needless_bridge_setup(want)) return
    if (key == "route") line = ensure_route(want)
    else if (key == "nameserver") line = ensure_name_server(want)
    else if (key == "BOOTPROTO") line = ensure_method(want)
    else line = ensure_setting(want)
    if (line) Line[line, "is_described"] = 1
}

# Without these settings a bridge forwards nothing for 15 seconds after it gets a port.
# An existing bridge that gets no port is left as it is.
function is_needless_bridge_setup(want,    name) {
    name = Line[want, "interface"]
    if (Line[want, "file"] != "brctl" && Line[want, "key"] != "BRIDGE_OPTIONS") return 0
    if (!is_existing_file(name, "options")) return 0
    if (!((name, "has_port") in Described)) return 1
    return (name in HadPort) && !(name in GetsNewPort) && !(name in HadIneffectiveBrctl)
}

function ensure_setting(want,    name, file, key, mark, have) {
    name = Line[want, "interface"]
    file = Line[want, "file"]
    key = Line[want, "key"]
    mark = Line[want, "mark"]
    have = find_last_line(name, file, key)
    if (have) {
        if ((mark == ":" || mark == "~") && !has_wanted_value(want, Line[have, "value"])) update_setting(have, want)
        return have
    }
    if (is_existing_file(name, file)) {
        if (mark == "?") return 0
        if (file == "options" && mark != "+" && is_satisfied_by_default(want)) return 0
    }
    return append_line(name, file, Line[want, "text"])
}

function is_satisfied_by_default(want,    value) {
    value = get_option(Line[want, "interface"], Line[want, "key"])
    return value == "" ? Line[want, "mark"] == "~" : has_wanted_value(want, value)
}

function has_wanted_value(want, value,    key, wanted) {
    key = Line[want, "key"]
    wanted = Line[want, "value"]
    if (key == "HOST") return merge_ports(want, value) == value
    if (key == "BONDOPTIONS" || key == "search") return has_words(value, wanted)
    if (key == "BONDMODE") return value == wanted || value == get_bond_mode_name(wanted)
    return wanted == "yes" ? is_yes(value) : value == wanted
}

function has_words(text, words) {
    for (; words != ""; words = drop_first_word(words))
        if (!has_word(text, get_first_word(words))) return 0
    return 1
}

function get_bond_mode_name(number,    names) {
    split("balance-rr active-backup balance-xor broadcast 802.3ad balance-tlb balance-alb", names, " ")
    return number ~ /^[0-6]$/ ? names[number + 1] : number
}

function update_setting(have, want,    key, text) {
    key = Line[want, "key"]
    if (Line[have, "unclear"]) refuse_line(have)
    text = Line[want, "text"]
    if (key == "HOST") text = "HOST='\''" merge_ports(want, Line[have, "value"]) "'\''"
    if (key == "BONDOPTIONS")
        text = "BONDOPTIONS='\''" merge_bond_options(Line[want, "value"], Line[have, "value"]) "'\''"
    if (key == "mtu") {
        text = Line[have, "text"]
        sub(/mtu[ \t]+[^ \t]+/, "mtu " Line[want, "value"], text)
    }
    parse_line(have, text)
}

# Returns the described ports, followed by the PRESENT ones that stay. Returns PRESENT if nothing has to change.
function merge_ports(want, present,    ports, old, count, i, old_uplink) {
    ports = Line[want, "value"]
    old_uplink = ports != "" ? find_old_uplink(present, ports) : ""
    count = split(present, old, " ")
    for (i = 1; i <= count; i++)
        if (!has_word(ports, old[i]) && !has_described_role(old[i]) && old[i] != old_uplink)
            ports = append_word(ports, old[i])
    return has_words(ports, present) && has_words(present, ports) ? present : ports
}

function has_described_role(port) {
    return (port in Upper) || ((port, "has_address") in Described)
}

# If the description accounts for none of the PRESENT ports, the described ones replace one of
# them: the NIC below a described VLAN, or else the first. Returns "" if none is replaced.
function find_old_uplink(present, ports,    old, i, uplink) {
    uplink = get_first_word(present)
    for (i = split(present, old, " "); i > 0; i--) {
        if (has_word(ports, old[i]) || has_described_role(old[i])) return ""
        if (old[i] in Described) uplink = old[i]
    }
    return uplink
}

# Both are lists of NAME=VALUE.
function merge_bond_options(wanted, present,    option, merged) {
    for (merged = wanted; present != ""; present = drop_first_word(present)) {
        option = get_first_word(present)
        if (!index(" " wanted, " " substr(option, 1, index(option "=", "=")))) merged = append_word(merged, option)
    }
    return merged
}

function ensure_method(want,    name, method) {
    name = Line[want, "interface"]
    method = Line[want, "value"]
    if (method == "keep" && !(name in KeptMethod)) {
        HasNothingToKeep = 1
        return 0
    }
    if (method == "keep") method = KeptMethod[name]
    if (method == "static" && (name in UsesDhcp6) && !has_described_ipv6(name)) method = "dhcp6"
    if (method == "static" && Method[name] == "none" && !((name, "has_address") in Described) && !is_heir(name))
        return 0
    if (method != Line[want, "value"]) {
        parse_line(want, "BOOTPROTO=" (method ~ / / ? "'\''" method "'\''" : method))
        Line[want, "mark"] = method == "static" ? "~" : ":"
    }
    return ensure_setting(want)
}

# Each described server takes the place of the first one that is not yet accounted for, so that the described servers
# are asked first. If the file has it further down, the two change places.
function ensure_name_server(want,    have, lines, count, i, text) {
    have = find_line_with_value(want)
    count = select_lines(Line[want, "interface"], "resolv.conf", "nameserver", lines)
    for (i = 1; i <= count; i++) {
        if (lines[i] == have) return have
        if (Line[lines[i], "is_described"]) continue
        text = Line[have ? have : want, "text"]
        if (have) parse_line(have, Line[lines[i], "text"])
        parse_line(lines[i], text)
        return lines[i]
    }
    return append_line(Line[want, "interface"], "resolv.conf", Line[want, "text"])
}

# --- network/etcnet/edit_comments.awk
# Comments that etcnet passes on to ip or sysctl, which then reject the line. A described line gets its
# comment on a line of its own. Any other such line stays as it is: without effect.

function separate_comments(name,    files, i, lines, count, j) {
    for (i = split(Files, files, " "); i > 0; i--) {
        count = select_lines(name, files[i], "", lines)
        for (j = 1; j <= count; j++) {
            if (!Line[lines[j], "is_rejected"]) continue
            if (blocks_later_line(lines, j, count)) refuse_line(lines[j])
            else if (Line[lines[j], "is_described"] && !has_working_copy(lines[j])) separate_comment(lines[j])
        }
    }
}

# etcnet feeds these files to xargs, which stops at the first line that ip rejects (xargise_file in its functions).
# Returns true if LINES[AT] would disable a line that must work, or if its repair would enable an undescribed one.
function blocks_later_line(lines, at, count,    line, later) {
    line = lines[at]
    if (!has_word("iplink ipneigh ipv6address", Line[line, "file"])) return 0
    while (++at <= count) {
        later = lines[at]
        if (Line[later, "key"] == "") continue
        if (!Line[later, "is_described"] != !Line[line, "is_described"]) return 1
        if (!Line[line, "is_described"] && Line[line, "is_moved"] && !Line[later, "is_moved"]) return 1
    }
    return 0
}

function has_working_copy(line,    lines, i) {
    for (i = select_lines(Line[line, "interface"], Line[line, "file"], Line[line, "key"], lines); i > 0; i--)
        if (!Line[lines[i], "is_rejected"] && get_meaning(lines[i]) == get_meaning(line)) return 1
    return 0
}

function separate_comment(line,    text, size, comment) {
    text = Line[line, "text"]
    size = measure_code(text)
    comment = substr(text, size + 1)
    sub(/^[ \t]+/, "", comment)
    parse_line(line, substr(text, 1, size))
    link_before(create_line(Line[line, "interface"], Line[line, "file"], comment), line)
}
'
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_main='
# --- network/etcnet/print.awk
# From the model to the output.

BEGIN {
    Refusals = ""
    HasNothingToKeep = 0
}

# Prints "NAME/FILE:TEXT" for each line of the new files, and "NAME/FILE unchanged" after a file that
# stays as it is. If the files cannot be edited safely, it prints one of these instead:
#
#   unclear: PATH: TEXT   for each line that is in the way
#   nothing to keep       address = "keep" is described for an interface that has none
function print_files(    names, count, i) {
    count = split(Ours, names, " ")
    for (i = 1; i <= count; i++)
        if (has_changed_file(names[i])) refuse_unclear_options(names[i])
    if (Refusals != "") printf "%s", Refusals
    else if (HasNothingToKeep) print "nothing to keep"
    else for (i = 1; i <= count; i++) print_interface(names[i])
}

function print_interface(name,    files, count, i, text, lines, total, j) {
    count = split(Files, files, " ")
    for (i = 1; i <= count; i++) {
        text = get_file_text(name, files[i])
        total = split(text, lines, "\n") - 1
        for (j = 1; j <= total; j++) print name "/" files[i] ":" lines[j]
        if (text != "" && !is_changed(name, files[i])) print name "/" files[i] " unchanged"
    }
}

function is_changed(name, file) {
    return get_file_text(name, file) != ((name, file) in Original ? Original[name, file] : "")
}

function has_changed_file(name,    files, i) {
    for (i = split(Files, files, " "); i > 0; i--)
        if (is_changed(name, files[i])) return 1
    return 0
}

function refuse_unclear_options(name,    lines, count, i) {
    count = select_lines(name, "options", "", lines)
    for (i = 1; i <= count; i++)
        if (Line[lines[i], "unclear"]) refuse_line(lines[i])
}

function refuse_line(line,    path) {
    if (line in IsRefused) return
    IsRefused[line] = 1
    path = Line[line, "interface"] "/" Line[line, "file"]
    Refusals = Refusals "unclear: " path ": " squeeze_spaces(Line[line, "text"]) "\n"
}

# Prints "NAME:HEIR" for each interface whose addresses move.
function print_moves(    names, count, i) {
    count = split(Ours, names, " ")
    for (i = 1; i <= count; i++)
        if (names[i] in Heir) print names[i] ":" Heir[names[i]]
}

# Prints "OLD=NEW" for each address that is replaced. OLD equals NEW if only the prefix length changes.
function print_replaced_addresses(    old) {
    for (old in Successor) print old "=" Successor[old]
}

# Prints each interface that has a described address, which etcnet would ignore because of a lease. With "dhcp-static",
# ipv4address is only a fallback for a failed request (config-ipv4).
function print_leased_interfaces(    names, count, i, method) {
    count = split(Ours, names, " ")
    for (i = 1; i <= count; i++) {
        method = get_option(names[i], "BOOTPROTO")
        if (!asks_for_lease(method)) continue
        if ((names[i] in HasPrimaryAddress) || (has_described_ipv6(names[i]) && !applies_static_ipv6(method)))
            print names[i]
    }
}

# --- network/etcnet/main.awk
# Merges a described network into etcnet'\''s files. The program reads no file and
# runs no command. Its input has sections, each headed by a line "= SECTION":
#
#   = described   the described state lines (running/state_lines.awk)
#   = missing     those of them that are not in effect
#   = files       NAME/FILE:TEXT for each line of the present files, including those in default/
#   = wanted      NAME/FILE, a mark and TEXT for each described line. The mark says when to write it:
#                   :  always
#                   ~  in a new file, or if etcnet would otherwise use another value
#                   +  if the file does not set this option
#                   ?  only in a new file
#
# Variables:
#   Ours             the described interfaces
#   Files            the names of the files that we edit
#   OwnAddress       what the name of the node resolves to now
#   ResolverDiffers  not empty if /etc/resolv.conf lacks the described name servers
#   Output           whole, moves, addresses or leases; see print.awk

BEGIN {
    Section = ""
    WantedCount = 0
}

$1 == "=" { Section = $2; next }
NF == 0 { next }
Section == "described" { parse_state_line($0, Item); record_described(Item) }
Section == "missing" { parse_state_line($0, Item); record_missing(Item) }
Section == "files" { read_file_line($0) }
Section == "wanted" { read_wanted_line($0) }

END {
    edit_files()
    if (Output == "moves") print_moves()
    else if (Output == "addresses") print_replaced_addresses()
    else if (Output == "leases") print_leased_interfaces()
    else print_files()
}

function record_missing(item) {
    if (is_link_item(item, "master")) IsNewPort[item["interface"]] = GetsNewPort[item["value"]] = 1
}

function has_described_ipv6(name) {
    return (name, "ipv6address", "address") in WantedLine
}

# A wanted line is parsed like any other, but belongs to no file. Wanted[1..WantedCount] lists them.
function read_wanted_line(record,    at, path, line) {
    at = match(record, /[:~+?]/)
    split(substr(record, 1, at - 1), path, "/")
    Wanted[++WantedCount] = line = create_line(path[1], path[2], substr(record, at + 1))
    Line[line, "mark"] = substr(record, at, 1)
    WantedLine[path[1], path[2], Line[line, "key"]] = line
}
'
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_etcnet_queries='
# --- network/etcnet/queries.awk
# Answers a question about etcnet'\''s files.
#
# Input: "NAME/FILE:TEXT" for each line of the files. The variable Query is one of:
#   boot      the addresses and ports that the files configure, as state lines
#   gateways  the router of each default route
#   mtus      the interfaces that have an MTU

{ read_file_line($0) }

END { answer_query() }

function answer_query(    names, count, i) {
    count = split(Interfaces, names, " ")
    for (i = 1; i <= count; i++) {
        if (names[i] == "default") continue
        if (Query == "boot") print_boot_state(names[i])
        else if (Query == "gateways") print_gateways(names[i])
        else if (Query == "mtus" && get_mtu(names[i]) != "") print names[i]
    }
}

function print_boot_state(name) {
    print_addresses(name, "ipv4address")
    print_addresses(name, "ipv6address")
    print_ports(name)
}

function print_addresses(name, file,    lines, count, i) {
    count = select_lines(name, file, "address", lines)
    for (i = 1; i <= count; i++)
        if (Line[lines[i], "value"] != "" && !Line[lines[i], "is_rejected"])
            print "ip address add", Line[lines[i], "value"], "dev", name
}

function print_ports(name,    ports, count, i) {
    if (!has_word("bri bond", get_type(name))) return
    if (is_yes(get_option(name, "DISABLED")) || is_no(get_option(name, "ONBOOT"))) return
    count = split(get_option(name, "HOST"), ports, " ")
    for (i = 1; i <= count; i++) print "ip link set", ports[i], "master", name
}

function print_gateways(name,    lines, count, i) {
    count = select_lines(name, "ipv4route", "route", lines)
    for (i = 1; i <= count; i++)
        if (Line[lines[i], "value"] == "0.0.0.0/0" && Line[lines[i], "router"] != "" && !Line[lines[i], "is_rejected"])
            print Line[lines[i], "router"]
}
'

# new_network whole|moves|addresses|leases: prints the new files of the described interfaces as lines NAME/FILE:TEXT, or
# one aspect of the change (see network/etcnet/print.awk above).
new_network() {
    resolver_differs=''
    if command -v lacks_servers >/dev/null; then resolver_differs=$(lacks_servers); fi
    {
        printf '= described\n%s\n= missing\n%s\n= files\n' "$network_state" "${network_lacks:-}"
        print_described_files
        echo '= wanted'
        network_file | sort_options
    } | awk -v Output="$1" -v Ours="$network_interfaces" -v Files="$etcnet_files" -v OwnAddress="${own_now:-}" \
        -v ResolverDiffers="$resolver_differs" \
        "$awk_common$awk_state_lines$awk_heirs$awk_etcnet_model$awk_etcnet_edits$awk_etcnet_main"
}

# network_lines PATH <<END: these lines are always set. The step's function network_file consists of such calls.
network_lines() {
    print_wanted_lines "$1" :
}

# network_lines_if_new PATH <<END: only for a file that does not exist yet.
network_lines_if_new() {
    print_wanted_lines "$1" '?'
}

# network_lines_if_new_or_different PATH <<END: for a new file, or if etcnet would use another value.
network_lines_if_new_or_different() {
    print_wanted_lines "$1" '~'
}

# network_lines_if_unset PATH <<END: only where the option is not set.
network_lines_if_unset() {
    print_wanted_lines "$1" +
}

# print_wanted_lines PATH MARK <<END: prints the lines as network/etcnet/main.awk above reads them.
print_wanted_lines() {
    while IFS= read -r wanted_line; do printf '%s\n' "${1#*/ifaces/}$2$wanted_line"; done
}

# sort_options <LINES: puts the wanted lines of each options file into the order in which they are written. Other lines
# keep their order.
sort_options() {
    awk -v Known='BOOTPROTO CONFIG_WIRELESS CONFIG_IPV4 CONFIG_IPV6 HOST ONBOOT TYPE BONDMODE BONDOPTIONS VID' '
        function print_file(    keys, count, i) {
            count = split(Known " other", keys, " ")
            for (i = 1; i <= count; i++) {
                printf "%s", Lines[keys[i]]
                Lines[keys[i]] = ""
            }
        }
        {
            file = substr($0, 1, match($0, /[:~+?]/) - 1)
            key = substr($0, RSTART + 1)
            sub(/=.*/, "", key)
            if (file != Previous) print_file()
            Previous = file
            if (file !~ /options$/ || !index(" " Known " ", " " key " ")) key = "other"
            Lines[key] = Lines[key] $0 "\n"
        }
        END { print_file() }'
}

# print_described_files: prints NAME/FILE:TEXT for the files of the described interfaces, and for their defaults.
print_described_files() {
    (
        cd /etc/net/ifaces 2>/dev/null || exit 0
        set -- default/options* default/options*.d/* default/sysctl.conf-*
        for name in $network_interfaces; do
            for file in $etcnet_files; do set -- "$@" "$name/$file"; done
            set -- "$@" "$name"/options.d/*
        done
        grep -a -s -H -e '' -- "$@"
    )
}

# query_etcnet QUERY [DIR]: answers a query (see network/etcnet/queries.awk above) about the files of all interfaces, or
# about their copies below DIR.
query_etcnet() {
    (cd "${2:-}/etc/net/ifaces" 2>/dev/null &&
        grep -a -s -H -e '' -- */options* */options*.d/* */ipv?address */ipv?route */iplink) |
        awk -v Query="$1" "$awk_common$awk_etcnet_model$awk_etcnet_queries"
}

# what_boots: prints the addresses and ports that the files configure, as state lines.
what_boots() {
    query_etcnet boot
}

# print_configured_mtus DIR: prints the interfaces whose MTU is set by the copies of etcnet's files below DIR.
print_configured_mtus() {
    query_etcnet mtus "$1"
}

# print_configured_gateways DIR: prints the routers of the default routes in those copies.
print_configured_gateways() {
    query_etcnet gateways "$1"
}

