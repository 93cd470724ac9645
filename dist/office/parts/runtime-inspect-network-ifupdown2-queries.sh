# --- ifupdown only: reading /etc/network/interfaces
# A "hook" is a command in a stanza, such as post-up. A NIC's "heir" is the interface that takes over its addresses.
# DIR is a directory with a copy of the file below it. A state line is the "ip" command for one part of a network.

# query_interfaces QUERY [FILE...]: prints the answer to a query (see interfaces/queries.awk below). Without files,
# it reads /etc/network/interfaces and the files that it includes.
query_interfaces() {
    if [ "$#" = 1 ]; then
        # shellcheck disable=SC2046,SC2086 # the patterns are to be expanded
        set -- "$1" /etc/network/interfaces ${known_sources-$(sourced_files)}
    fi
    interfaces_query=$1
    shift
    run_interfaces_program "$awk_interfaces_queries" "Query=$interfaces_query" "$@"
}

# run_interfaces_program PROGRAM NAME=VALUE FILE...: runs an awk program on the model of those files that exist. The
# file "-" is the standard input.
run_interfaces_program() {
    interfaces_program=$1 interfaces_setting=$2
    shift 2
    # Each file is taken off the front of "$@", and appended again if it exists.
    for interfaces_file in "$@"; do
        shift
        if [ -f "$interfaces_file" ] || [ "$interfaces_file" = - ]; then set -- "$@" "$interfaces_file"; fi
    done
    [ "$#" != 0 ] || return 0
    awk -v "$interfaces_setting" -v Classic="${is_classic:-}" "$awk_common$awk_interfaces_model$interfaces_program" "$@"
}

# sourced_files: prints the patterns of the files that /etc/network/interfaces includes, up to five levels deep.
sourced_files() {
    source_patterns=/etc/network/interfaces
    for _ in 1 2 3 4 5; do
        # shellcheck disable=SC2086 # the patterns are to be expanded
        source_patterns=$(query_interfaces sources $source_patterns)
        [ -n "$source_patterns" ] || return 0
        printf '%s\n' "$source_patterns"
    done
}

# remember_sourced_files: caches the included files for later queries. Only a run that changes no file may call it.
remember_sourced_files() {
    known_sources=$(sourced_files)
}

# network_text: prints /etc/network/interfaces and the files that it includes, with continuation lines joined.
network_text() {
    query_interfaces text
}

# has_stanza INTERFACE [FILE...]: returns whether the files have a stanza for the interface.
has_stanza() {
    stanza_name=$1
    shift
    query_interfaces stanzas "$@" | cut -d ' ' -f 1 | grep -q -x -F -e "$stanza_name"
}

# interfaces_of_others: prints the interfaces that exist and have a stanza, but are not described.
interfaces_of_others() {
    for named in $(query_interfaces stanzas | cut -d ' ' -f 1 | sort -u); do
        if [ -e "/sys/class/net/$named" ] && ! is_word "$named" "$network_interfaces"; then echo "$named"; fi
    done
}

# stanzas_elsewhere: prints "FILE:LINE" for each stanza that an included file has for a described interface.
stanzas_elsewhere() {
    # shellcheck disable=SC2046,SC2086 # the patterns are to be expanded
    query_interfaces stanzas /dev/null ${known_sources-$(sourced_files)} | while read -r named place; do
        if is_word "$named" "$network_interfaces"; then printf '%s\n' "$place"; fi
    done
}

# what_boots: prints the addresses and ports that the files bring up at boot, as state lines.
what_boots() {
    query_interfaces boot
}

# print_configured_gateways DIR: prints the routers of the default routes in that copy.
print_configured_gateways() {
    query_interfaces gateways "$1/etc/network/interfaces" | cut -d ' ' -f 2
}

# print_configured_mtus DIR: prints the interfaces whose MTU is set in that copy.
print_configured_mtus() {
    query_interfaces mtus "$1/etc/network/interfaces" | cut -d ' ' -f 1
}

# print_rule_removals DIR: prints a command that deletes each routing rule that a hook in that copy adds.
print_rule_removals() {
    query_interfaces rule-removals "$1/etc/network/interfaces"
}

# files_of NIC HEIR: prints the commands in hooks that run a program which we do not know. If such a command names the
# NIC, even by a variable, it could mean either the device or its address.
files_of() {
    { query_interfaces unknown-commands; print_device_scripts "$1"; } | prefix_lines 'a command of the interface:'
}

# list_hook_files: prints the files from which files_of quotes hooks.
list_hook_files() {
    # shellcheck disable=SC2046 # the patterns are to be expanded
    set -- /etc/network/interfaces $(sourced_files)
    for hook_file; do
        if [ -f "$hook_file" ]; then printf '%s\n' "$hook_file"; fi
    done
}

# print_device_scripts NIC: prints "IFACE=NIC PATH" for each script that a hook of the NIC calls, if it takes its
# interface from the environment and configures a device. After the move it would configure the heir instead.
print_device_scripts() {
    query_interfaces hooks | awk -v nic="$1" '$1 == nic' | print_called_scripts | while read -r hook_script; do
        if ! grep -q -s -I -E -e '^[^#]*[$][{]?(IFACE|LOGICAL)([^A-Za-z0-9_]|$)' "$hook_script"; then continue; fi
        awk -v call="IFACE=$1 $hook_script" "$awk_common"'
            /^[ \t]*IFACE=[^$]*$/ { Found = 0; exit }
            {
                for (Number = split_commands($0, Commands); Number > 0; Number--)
                    if (classify_command(get_command_words(Commands[Number])) ~ /link|mixed/) Found = 1
            }
            END { if (Found) print call }' "$hook_script"
    done
}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_interfaces_model='
# --- network/interfaces/ip_commands.awk
# What a command of ip(8), route(8) or ifconfig(8) configures.

# Takes the result of get_command_words. Returns false if the command is none of the kinds
# below, and otherwise fills RESULT:
#
#   kind      subject                   value
#   address   the address, as CIDR      -
#   gateway   inet or inet6             the router of a default route without a metric
#   route     the destination, as CIDR  the router, if any
#   set-mtu   -                         the size
#
# RESULT["device"] is the device as written, or "". RESULT["rest"] holds the remaining words, such as
# "metric 100 onlink". Only the main routing table counts, and only commands that add or set something.
function parse_network_command(words, result,    program) {
    result["kind"] = result["subject"] = result["value"] = result["device"] = result["rest"] = ""
    if (classify_command(words) ~ /^(link|mixed)$/) {
        parse_mtu_command(words, result)
    } else {
        program = get_first_word(words)
        words = drop_first_word(words)
        if (program == "ip") parse_ip_command(words, result)
        else if (program == "route") parse_route_command(words, result)
    }
    return result["kind"] != ""
}

function parse_ip_command(words, result,    family, object, verb) {
    family = words ~ /^(-6|-f(amily)? inet6) / ? "inet6" : "inet"
    words = skip_ip_options(words)
    object = get_first_word(words)
    verb = get_first_word(drop_first_word(words))
    if (!is_abbreviation(verb, "add") && !has_word("replace append change", verb)) return

    words = take_device(drop_first_word(drop_first_word(words)), result)
    if (is_abbreviation(object, "address")) parse_ip_address(words, result)
    else if (is_abbreviation(object, "route")) parse_ip_route(words, family, result)
}

# Moves "dev DEVICE" from WORDS into RESULT, and returns the remaining words.
function take_device(words, result) {
    result["device"] = find_word_after(words, "dev")
    return drop_pair(words, "dev")
}

function parse_ip_address(words, result) {
    sub(/^local /, "", words)
    result["subject"] = parse_cidr(get_first_word(words), "")
    result["rest"] = drop_first_word(words)
    if (result["subject"] != "") result["kind"] = "address"
}

function parse_ip_route(words, family, result,    destination) {
    if (has_word("main 254", find_word_after(words, "table"))) words = drop_pair(words, "table")
    if (has_word(words, "table") || has_word(words, "vrf") || has_word(words, "from")) return
    sub(/^(to )?(unicast )?/, "", words)
    destination = get_first_word(words)
    result["rest"] = drop_pair(drop_first_word(words), "via")
    define_route(result, family, destination, "", find_word_after(words, "via"))
}

# route [-6 | -A inet6] add [-net | -host] DESTINATION [netmask MASK] [gw ROUTER] [[dev] DEVICE]
function parse_route_command(words, result,    family, rest) {
    family = words ~ /(^| )(-6|-A inet6|--inet6) / ? "inet6" : "inet"
    if (!sub(/^(-[^ ]+ |inet6? )*add (-[^ ]+ |inet6? )*/, "", words)) return
    words = take_device(words, result)
    rest = drop_pair(drop_pair(drop_first_word(words), "netmask"), "gw")
    if (count_words(rest) == 1 && result["device"] == "" && rest != "reject") result["device"] = rest
    else result["rest"] = rest
    define_route(result, family, get_first_word(words), find_word_after(words, "netmask"), find_word_after(words, "gw"))
}

function define_route(result, family, destination, netmask, router) {
    router = parse_address(router)
    if (is_ipv6(router)) family = "inet6"
    if (destination == "default") destination = family == "inet6" ? "::/0" : "0.0.0.0/0"
    destination = parse_cidr(destination, netmask)
    if (destination == "") return

    result["kind"] = destination ~ /\/0$/ && router != "" && !has_word(result["rest"], "metric") ? "gateway" : "route"
    result["subject"] = result["kind"] == "gateway" ? family : destination
    result["value"] = router
}

# ip link set [dev] DEVICE mtu SIZE, ifconfig DEVICE mtu SIZE, or echo SIZE >/sys/class/net/DEVICE/mtu
function parse_mtu_command(words, result,    parts) {
    if (words ~ /^echo [0-9]+ \/sys\/class\/net\/[^ \/]+\/mtu$/) {
        split(words, parts, /[ \/]+/)
        words = "ifconfig " parts[6] " mtu " parts[2]
    }
    words = find_link_command(words)
    while (has_word(words, ";") && !has_word(substr(words, 1, index(words, ";")), "mtu"))
        words = find_link_command(substr(words, index(words, ";") + 2))

    if (sub(/^ip /, "", words)) {
        words = drop_first_word(skip_ip_options(words))
        if (!is_abbreviation(get_first_word(words), "set") && get_first_word(words) != "change") return
    } else if (get_first_word(words) != "ifconfig") {
        return
    }
    words = drop_first_word(words)
    result["value"] = find_word_after(words, "mtu")
    if (result["value"] !~ /^[0-9]+$/) return

    words = drop_pair(words, "mtu")
    result["kind"] = "set-mtu"
    result["rest"] = take_device(has_word(words, "dev") ? words : "dev " words, result)
}

# --- network/interfaces/model.awk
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

# --- network/interfaces/options.awk
# The options that we know. This is the place to add one.

# Returns the scope of an option (see model.awk). KEY is in canonical spelling.
function get_option_scope(key) {
    if (is_link_option(key)) return "link"
    return is_address_option(key) ? "address" : "unknown"
}

# These describe the device, and stay with it when its addresses move.
function is_link_option(key) {
    return has_word("mtu hwaddress alias description media es-sys-mac", key) || key ~ /^[a-z]+-offload$/ ||
        key ~ /^(bridge|mstpctl|bond|vlan|vxlan|veth|tunnel|vde2|batman|xfrm|clagd)-/ ||
        key ~ /^(link|ethernet|hardware|offload|driver|wpa|wireless)-/
}

# These belong to the addresses, or to IP on the interface, and move with the addresses.
function is_address_option(key) {
    return key ~ /^(dns|address|ip6?|ipv6|dad|dhcp|multi|ucarp|vrrp)-/ ||
        has_word("address netmask broadcast network gateway metric pointopoint scope preferred-lifetime", key) ||
        has_word("accept-ra autoconf privext dhcp request-prefix ll-attempts ll-interval", key) ||
        has_word("hostname client vendor leasetime leasehours", key) ||
        has_word("vrf vrrp arp-accept mpls-enable openvpn", key)
}

# Returns the canonical spelling of the first word of an option or a hook. That includes ifupdown2'\''s aliases.
function normalize_key(word) {
    word = tolower(word)
    gsub(/_/, "-", word)
    if (word == "slaves" || word == "bond-ports") return "bond-slaves"
    if (word == "bridge-trunk") return "bridge-vids"
    return has_word("endpoint local mode ttl", word) ? "tunnel-" word : word
}

# Returns the canonical spelling of a value, so that two values that mean the same are equal.
function normalize_value(key, words,    modes) {
    # Names of interfaces are case-sensitive; other values are not.
    if (has_word("bridge-ports bond-slaves bond-master bond-primary vlan-raw-device", key)) return words
    gsub(/["\047]/, "", words)
    words = tolower(words)
    if (key == "bond-mode" && words ~ /^[0-6]$/) {
        split("balance-rr active-backup balance-xor broadcast 802.3ad balance-tlb balance-alb", modes, " ")
        return modes[words + 1]
    }
    if (key == "bridge-vlan-aware") return has_word("yes on 1", words) ? "yes" : "no"
    if (key == "bridge-vids") {
        sub(/ #.*/, "", words)
        gsub(/[ ,]+/, " ", words)
    }
    return words
}

# --- network/interfaces/parse.awk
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

# --- network/interfaces/ports.awk
# The value of bridge-ports and bond-slaves: names, "none", and patterns after the words "regex" and "glob"
# (bridge-utils-interfaces(5); parse_port_list in ifupdownaddons/modulebase.py of ifupdown2).

function has_port_pattern(ports) {
    return ports ~ /(^| )(all|regex|noregex|glob|noglob)( |$)/
}

# Returns the ports that the list gives by name or by a simple glob.
function list_named_ports(ports,    word, names) {
    for (; ports != ""; ports = drop_first_word(ports)) {
        word = get_first_word(ports)
        if (word == "regex" || word == "glob") ports = drop_first_word(ports)
        if (word == "glob") names = names " " expand_glob(get_first_word(ports))
        else if (!has_word("none all regex noregex noglob", word)) names = names " " word
    }
    return squeeze_spaces(names)
}

# Expands eth0-3, eth[0-3] and eth0-3.100. Returns "" for any other form.
function expand_glob(glob,    bounds, number, names) {
    if (!match(glob, /\[[0-9]+-[0-9]+\]/) && !match(glob, /[0-9]+-[0-9]+/)) return ""
    split(substr(glob, RSTART, RLENGTH), bounds, /[^0-9]+/)
    if (bounds[1] == "") {
        bounds[1] = bounds[2]
        bounds[2] = bounds[3]
    }
    if (bounds[2] - bounds[1] > 4096 || bounds[2] + 0 > 99999) return ""
    for (number = bounds[1] + 0; number <= bounds[2] + 0; number++)
        names = append_word(names, substr(glob, 1, RSTART - 1) number substr(glob, RSTART + RLENGTH))
    return names
}

function lists_port(ports, name,    pattern) {
    if (has_word(list_named_ports(ports), name)) return 1
    for (; has_word(ports, "regex"); ports = drop_pair(ports, "regex")) {
        pattern = find_word_after(ports, "regex")
        gsub(/\\d/, "[0-9]", pattern)
        if (!is_simple_regex(pattern)) continue
        sub(/^\^/, "", pattern)
        if (name ~ ("^(" pattern ")")) return 1
    }
    return 0
}

# The pattern is written for Python or grep. awk aborts on one that it cannot compile, so only a common subset is used.
function is_simple_regex(pattern) {
    while (match(pattern, /\[[0-9a-z]-[0-9a-z]\]/)) {
        if (substr(pattern, RSTART + 1, 1) > substr(pattern, RSTART + 3, 1)) return 0
        pattern = substr(pattern, 1, RSTART - 1) "x" substr(pattern, RSTART + RLENGTH)
    }
    gsub(/\[[0-9A-Za-z]+\]|\\[.]/, "x", pattern)
    gsub(/[A-Za-z0-9_.-][*+?]?/, "x", pattern)
    gsub(/[(]x+([|]x+)*[)][*+?]?/, "x", pattern)
    return pattern ~ /^\^?x+([|]x+)*[$]?$/
}
'

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_interfaces_queries='
# --- network/interfaces/queries.awk
# Answers a question about the files that are given as operands.
#
#   awk -v Query=QUERY -v Classic= "$program" FILE...
#
#   text               the files, with their continuation lines joined
#   sources            the patterns of the files that they include
#   ifupdown2-sources  the same without source-directory, which not every version of ifupdown2 knows
#   keywords           the method of each stanza and the key of each option
#   stanzas            "NAME FILE:LINE" for each iface line
#   hotplug            the interfaces that are marked allow-hotplug
#   boot               the addresses and ports that come up at boot, as commands of ip
#   gateways           "NAME ROUTER" for each default route
#   mtus               "NAME SIZE" for each MTU that an option or a command sets
#   hooks              "NAME LINE" for each hook
#   unknown-commands   the commands that run a program that we do not know when an interface comes up
#   rule-removals      for each command that adds a routing rule, the command that deletes it

BEGIN { File = create_file() }

{ read_line(File, $0, FILENAME) }

END {
    if (Query == "text") print_text()
    else if (Query == "sources") print_sources("source source-directory")
    else if (Query == "ifupdown2-sources") print_sources("source")
    else if (Query == "keywords") print_keywords()
    else if (Query == "stanzas") print_stanzas()
    else if (Query == "hotplug") print_hotplug_interfaces()
    else if (Query == "boot") print_boot_commands()
    else if (Query == "gateways") print_values("gateway")
    else if (Query == "mtus") print_values("mtu set-mtu")
    else if (Query == "hooks") print_hooks()
    else if (Query == "unknown-commands") print_unknown_commands()
    else if (Query == "rule-removals") print_rule_removals()
    else exit 2
}

function print_text(    line) {
    for (line = Line[File, "next"]; line != File; line = Line[line, "next"]) print format_logical_line(line)
}

# "source" takes a pattern and "source-directory" a directory, relative to the including file (interfaces(5)).
function print_sources(keywords,    lines, count, i, pattern, directory) {
    count = select_lines(File, "directive", lines)
    for (i = 1; i <= count; i++) {
        pattern = get_first_word(Line[lines[i], "words"])
        if (!has_word(keywords, Line[lines[i], "keyword"]) || pattern == "") continue
        directory = Line[lines[i], "path"]
        sub(/[^\/]*$/, "", directory)
        if (pattern !~ /^\//) pattern = directory pattern
        if (Line[lines[i], "keyword"] == "source-directory") pattern = pattern "/*"
        print pattern
    }
}

function print_keywords(    lines, count, i) {
    count = select_lines(File, "iface option", lines)
    for (i = 1; i <= count; i++)
        printf "%s\n", (Line[lines[i], "type"] == "iface" ? Stanza[lines[i], "method"] : Line[lines[i], "keyword"])
}

function print_stanzas(    stanzas, count, i) {
    count = select_lines(File, "iface", stanzas)
    for (i = 1; i <= count; i++)
        print Stanza[stanzas[i], "name"], Line[stanzas[i], "path"] ":" squeeze_spaces(Line[stanzas[i], "text"])
}

function print_hotplug_interfaces(    lines, count, i) {
    count = select_lines(File, "auto", lines)
    for (i = 1; i <= count; i++)
        if (Line[lines[i], "keyword"] == "allow-hotplug") print Line[lines[i], "words"]
}

function print_boot_commands(    starts, settings, count, i, name, key, ports) {
    collect_started_interfaces(File, starts)
    count = select_settings(File, "", "address bond-master bridge-ports bond-slaves", settings)
    for (i = 1; i <= count; i++) {
        name = get_owner(settings[i])
        key = Setting[settings[i], "key"]
        if (!(name in starts)) continue
        if (key == "bond-master") {
            print "ip link set", name, "master", Setting[settings[i], "value"]
        } else if (key == "address") {
            if (Setting[settings[i], "subject"] != "")
                print "ip address add", Setting[settings[i], "subject"], "dev", name
        } else {
            for (ports = list_named_ports(Setting[settings[i], "value"]); ports != ""; ports = drop_first_word(ports))
                print "ip link set", get_first_word(ports), "master", name
        }
    }
}

function print_values(keys,    settings, count, i, name) {
    count = select_settings(File, "", keys, settings)
    for (i = 1; i <= count; i++) {
        name = Setting[settings[i], "key"] == "set-mtu" ? Setting[settings[i], "subject"] : ""
        if (name == "") name = get_owner(settings[i])
        if (Setting[settings[i], "value"] != "") print name, get_first_word(Setting[settings[i], "value"])
    }
}

function print_unknown_commands(    commands, count, i) {
    count = select_settings(File, "", "command", commands)
    for (i = 1; i <= count; i++)
        if (has_word("unknown mixed", classify_command(Setting[commands[i], "subject"])))
            print squeeze_spaces(expand_iface_variable(Setting[commands[i], "text"], get_owner(commands[i]), 0))
}

function print_hooks(    lines, count, i) {
    count = select_lines(File, "hook", lines)
    for (i = 1; i <= count; i++) print get_interface(lines[i]), squeeze_spaces(Line[lines[i], "text"])
}

function print_rule_removals(    commands, count, i, words) {
    count = select_settings(File, "", "command", commands)
    for (i = 1; i <= count; i++) {
        words = expand_iface_variable(Setting[commands[i], "subject"], get_owner(commands[i]), 0)
        if (words ~ /^ip (-[46] )?rule add / && sub(/ add /, " del ", words)) print words
    }
}
'

