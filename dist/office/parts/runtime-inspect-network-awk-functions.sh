# --- Functions for the awk programs that read network configuration

# shellcheck disable=SC1003,SC1004,SC2016,SC2034 # awk text; used by the files that follow
awk_addresses='
# --- shared/words.awk
# Lists of words. awk cannot return an array, so a short list is a string
# with one space between its words.

# Turns any text into such a list. A backslash at the end of a line counts as a space.
function squeeze_spaces(text) {
    gsub(/\\[ \t\r]*(\n|$)|[ \t\r\n]/, " ", text)
    gsub(/  +/, " ", text)
    sub(/^ /, "", text)
    sub(/ $/, "", text)
    return text
}

function get_first_word(words) {
    return substr(words, 1, index(words " ", " ") - 1)
}

function drop_first_word(words) {
    return substr(words, index(words " ", " ") + 1)
}

function append_word(words, word) {
    return words == "" ? word : words " " word
}

function has_word(words, word) {
    return word != "" && index(" " words " ", " " word " ") > 0
}

function count_words(words,    word) {
    return split(words, word, " ")
}

# Returns "" if KEYWORD is missing.
function find_word_after(words, keyword,    at) {
    at = index(" " words " ", " " keyword " ")
    return at ? get_first_word(substr(words, at + length(keyword) + 1)) : ""
}

# Removes the first KEYWORD and the word after it.
function drop_pair(words, keyword,    at) {
    at = index(" " words " ", " " keyword " ")
    if (!at) return words
    return squeeze_spaces(substr(words, 1, at - 1) drop_first_word(drop_first_word(substr(words, at))))
}

# Replaces the first word of TEXT that equals OLD, and keeps the spacing. TEXT need not be a list.
function replace_word(text, old, new,    done, word) {
    while (match(text, /[^ \t\r\n\\"\047]+/)) {
        done = done substr(text, 1, RSTART - 1)
        word = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        if (word == old) return done new text
        done = done word
    }
    return done text
}

# Returns true if whatever follows TEXT is part of the name of a file on disk. A path below
# /proc/sys/net does not count: it names an interface.
function ends_in_file_path(text) {
    return text ~ /(^|[ \t\n"\047=<>(.}])\/[^ \t\n]*$/ && text !~ /net\/[a-z0-9]+\/(conf|neigh)\/["\047]?$/
}

# --- shared/addresses.awk
# IP addresses. Each has exactly one canonical form, the one that ip(8) prints
# (RFC 5952), so that addresses can be compared as strings.

# Ignores a prefix length. Returns "" if TEXT is not an address.
function parse_address(text) {
    sub(/\/.*/, "", text)
    return is_ipv6(text) ? compress_ipv6(expand_ipv6(tolower(text))) : parse_ipv4(text)
}

# Takes the prefix length from TEXT, or else from NETMASK; with neither, the
# address stands for a single host. Returns "" if either part is invalid.
function parse_cidr(text, netmask,    address, longest, prefix) {
    address = parse_address(text)
    longest = is_ipv6(text) ? 128 : 32
    if (index(text, "/")) netmask = substr(text, index(text, "/") + 1)
    prefix = netmask == "" ? longest : parse_netmask(netmask)
    return address != "" && prefix >= 0 && prefix <= longest ? address "/" prefix : ""
}

# Accepts both 255.255.255.0 and 24. Returns the prefix length, or -1.
function parse_netmask(text,    bits) {
    if (text ~ /^[0-9]+$/) return text + 0
    if (parse_ipv4(text) == "") return -1
    bits = format_bits(parse_ipv4(text))
    return bits ~ /^1*0*$/ ? index(bits "0", "0") - 1 : -1
}

function parse_ipv4(text,    octets, i) {
    if (split(text, octets, ".") != 4) return ""
    for (i = 1; i <= 4; i++)
        if (octets[i] !~ /^[0-9]+$/ || octets[i] + 0 > 255) return ""
    return (octets[1] + 0) "." (octets[2] + 0) "." (octets[3] + 0) "." (octets[4] + 0)
}

# Returns all eight groups without leading zeros, or "".
function expand_ipv6(text,    groups, missing, zeros, i, expanded) {
    if (index(text, "::")) {
        sub(/^::/, "0::", text)
        sub(/::$/, "::0", text)
        for (missing = 9 - split(text, groups, ":"); missing > 0; missing--) zeros = zeros "0:"
        sub(/::/, ":" zeros, text)
    }
    if (split(text, groups, ":") != 8) return ""
    for (i = 1; i <= 8; i++) {
        if (groups[i] !~ /^[0-9a-f]+$/ || length(groups[i]) > 4) return ""
        sub(/^0+/, "", groups[i])
        expanded = expanded ":" (groups[i] == "" ? "0" : groups[i])
    }
    return substr(expanded, 2)
}

# Replaces the first longest run of two or more zero groups with "::".
function compress_ipv6(expanded,    run, at) {
    for (run = ":0:0:0:0:0:0:0:0:"; length(run) >= length(":0:0:"); run = substr(run, 3)) {
        at = index(":" expanded ":", run)
        if (at) return (at > 1 ? substr(expanded, 1, at - 2) : "") "::" substr(expanded, at + length(run) - 1)
    }
    return expanded
}

function is_ipv6(address) {
    return index(address, ":") > 0
}

function strip_prefix(cidr) {
    sub(/\/.*/, "", cidr)
    return cidr
}

# Returns true if the network CIDR contains ADDRESS. Both may be IPv4 or IPv6.
function is_in_network(address, cidr,    prefix) {
    address = parse_address(address)
    cidr = parse_cidr(cidr, "")
    if (address == "" || cidr == "" || is_ipv6(address) != is_ipv6(cidr)) return 0
    prefix = substr(cidr, index(cidr, "/") + 1) + 0
    return substr(format_bits(address), 1, prefix) == substr(format_bits(strip_prefix(cidr)), 1, prefix)
}

# Returns a canonical ADDRESS as a string of 32 or 128 binary digits.
function format_bits(address,    groups, count, i, bits) {
    count = split(is_ipv6(address) ? expand_ipv6(address) : address, groups, /[.:]/)
    for (i = 1; i <= count; i++)
        bits = bits (count == 8 ? format_binary(parse_hex(groups[i]), 16) : format_binary(groups[i], 8))
    return bits
}

function format_binary(number, width,    bits) {
    for (; width > 0; width--) {
        bits = (number % 2) bits
        number = int(number / 2)
    }
    return bits
}

function parse_hex(digits,    i, number) {
    for (i = 1; i <= length(digits); i++) number = number * 16 + index("123456789abcdef", substr(digits, i, 1))
    return number
}

function differ_only_in_last_group(one, other) {
    sub(/[^.:]*$/, "", one)
    sub(/[^.:]*$/, "", other)
    return one == other
}

# Replaces each address in TEXT that is a key of SUCCESSOR, however it is spelled. File names stay.
function replace_addresses(text, successor,    done, word, address) {
    while (match(text, /[0-9]+[.][0-9.]+|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:]*/)) {
        done = done substr(text, 1, RSTART - 1)
        word = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        address = parse_address(word)
        if ((address in successor) && successor[address] != address && !ends_in_file_path(done))
            word = successor[address]
        done = done word
    }
    return done text
}
'
# shellcheck disable=SC2016 # awk text
awk_commands='
# --- network/commands.awk
# Lines of shell commands, as they occur in hooks (up, post-down and so on) and in scripts.
# This is not a shell parser. It knows enough to tell the commands of a line apart, and
# whether each is about a device or about its addresses.

# Fills COMMANDS[1..n] and returns n. Each command keeps the operator that ends it, and a
# trailing comment is an element of its own, so the elements add up to TEXT.
function split_commands(text, commands,    count, size) {
    for (; text != ""; text = substr(text, size + 1)) {
        size = is_comment(text) ? length(text) : measure_command(text)
        commands[++count] = substr(text, 1, size)
    }
    return count + 0
}

function is_comment(text) {
    return text ~ /^[ \t]*#/
}

# Returns the length of the first command in TEXT.
function measure_command(text,    i, char, pair, quote) {
    for (i = 1; i <= length(text); i++) {
        char = substr(text, i, 1)
        pair = substr(text, i, 2)
        if (char == "\\" && quote != "\047") i++
        else if (quote != "") quote = char == quote ? "" : quote
        else if (char == "\"" || char == "\047") quote = char
        else if (pair == " #" || pair == "\t#") return i - 1
        else if (pair == "&&" || pair == "||") return i + 1
        else if (pair == ">&" || pair == "&>") i++
        else if (char == ";" || char == "&") return i
    }
    return length(text)
}

# Returns the program, without a bin directory, and its arguments; "" for a comment. Quotes and
# redirection operators are dropped. An operator between quotes becomes the word ";".
function get_command_words(command) {
    if (is_comment(command)) return ""
    gsub(/[12&]?>>? ?(\/dev\/null|&[12-])/, " ", command)
    sub(/(&&|[|][|]|[;&])$/, "", command)
    gsub(/&&|[|][|]|;/, " ; ", command)
    gsub(/["\047]/, "", command)
    gsub(/[>(]/, " ", command)
    command = skip_to_program(squeeze_spaces(command))
    gsub(/[)]/, " ", command)
    return squeeze_spaces(command)
}

# Skips the keyword of a hook, shell keywords, case patterns, assignments and simple wrappers.
function skip_to_program(words,    word) {
    sub(/^[a-z]*[-_]?(up|down) case /, "case ", words)
    sub(/^case [^ ]+ in ?/, "", words)
    for (; words != ""; words = drop_first_word(words)) {
        words = strip_bin_directory(words)
        sub(/^timeout [0-9]+s? /, "timeout ", words)
        word = get_first_word(words)
        if (tolower(word) ~ /^((pre|post)[-_])?(up|down)$/ || word ~ /^[A-Za-z_][A-Za-z0-9_]*=|[)]$/) continue
        if (!has_word("! { if then elif else while until do command exec env nice nohup sudo timeout", word)) break
    }
    return words
}

function strip_bin_directory(words) {
    sub(/^(\/usr)?(\/local)?\/s?bin\//, "", words)
    return words
}

# Takes the result of get_command_words, and returns what the command is about:
#   link      the device itself, whichever interface has the addresses (ethtool, ip link)
#   address   addresses, routes, filter rules or kernel settings
#   neutral   neither (logger, sleep, test)
#   unknown   a program that we do not know
#   mixed     a nested shell that runs link commands and others
function classify_command(words,    program) {
    program = get_first_word(words)
    if (has_word("sh bash dash eval", program)) return classify_nested_commands(drop_first_word(words))
    if (is_link_command(words) || has_word("tc bridge", program)) return "link"
    if (has_word("ip ip6 route ifconfig arp sysctl nft modprobe", program) || program ~ /^ip6?tables/) return "address"
    if (index(words, "/sys/class/net/")) return "link"
    if (program == "" || has_word("true : logger sleep [ [[ test set exit for done fi esac }", program))
        return "neutral"
    if (has_word("echo printf", program)) return "address"
    return find_link_command(words) != "" ? "link" : "unknown"
}

function classify_nested_commands(words,    commands, i, class, has_link, has_other) {
    sub(/^(-[a-z]+ )+/, "", words)
    for (i = split(words, commands, ";"); i > 0; i--) {
        class = classify_command(skip_to_program(squeeze_spaces(commands[i])))
        if (class == "link") has_link = 1
        else if (class != "neutral") has_other = 1
    }
    return !has_link ? "unknown" : has_other ? "mixed" : "link"
}

function is_link_command(words,    program, arguments) {
    program = get_first_word(words)
    arguments = drop_first_word(words)
    if (program == "ip") return is_abbreviation(get_first_word(skip_ip_options(arguments)), "link")
    if (program == "ifconfig") return arguments ~ / (mtu|txqueuelen|-?promisc|hw)( |$)|^[^ :]+ (up|down)$/
    if (program == "tc") return arguments ~ /(^| )(qdisc|class|filter) /
    if (program == "bridge") return arguments ~ /(^| )(link|fdb|mdb|vlan) /
    return has_word("ethtool mii-tool brctl vconfig ifenslave", program)
}

# Returns WORDS from the first link command on, as in "flock FILE ethtool ...", or "".
function find_link_command(words) {
    for (; words != ""; words = drop_first_word(words)) {
        words = strip_bin_directory(words)
        if (is_link_command(words)) break
    }
    return words
}

function skip_ip_options(words) {
    while (words ~ /^-/) {
        if (has_word("-f -family", get_first_word(words))) words = drop_first_word(words)
        words = drop_first_word(words)
    }
    return words
}

function is_abbreviation(word, full) {
    return word != "" && index(full, word) == 1
}

# Returns the number of link commands in the line TEXT, or -1 if it also has a command that is not neutral.
function count_link_commands(text,    commands, i, class, count) {
    for (i = split_commands(text, commands); i > 0; i--) {
        class = classify_command(get_command_words(commands[i]))
        if (class == "link") count++
        else if (class != "neutral") return -1
    }
    return count + 0
}

# Returns true if the line TEXT configures the device and does nothing else that matters.
function has_only_link_commands(text) {
    return count_link_commands(text) > 0
}

# Returns the line TEXT as it must read once the interface NEW has the addresses of OLD.
function move_commands(text, old, new,    commands, count, i, moved) {
    if (old != new && has_only_link_commands(text)) return expand_iface_variable(text, old, 0)
    count = split_commands(text, commands)
    for (i = 1; i <= count; i++)
        moved = moved (is_comment(commands[i]) || old == new ? commands[i] : move_command(commands[i], old, new))
    return moved ""
}

# A link command must still mean the old device, and a file or another device keeps its name.
function move_command(command, old, new) {
    if (classify_command(get_command_words(command)) == "link") return expand_iface_variable(command, old, 0)
    return expand_iface_variable(rename_interface(command, old, new), old, 1)
}

# With ONLY_IN_NAMES, the variable is expanded only as a part of the name of a file or another device, as in $IFACE.5.
function expand_iface_variable(text, name, only_in_names,    done, variable, is_kept) {
    while (match(text, /[$]([A-Za-z0-9_]+|[{][A-Za-z0-9_]+[}])/)) {
        done = done substr(text, 1, RSTART - 1)
        variable = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        is_kept = only_in_names && !ends_in_file_path(done) && is_whole_name(done, text)
        done = done (is_iface_variable(variable) && !is_kept ? name : variable)
    }
    return done text
}

# Like stands_alone, for a variable. Quotes do not end a name, and an option letter is no part of it (-o$IFACE).
function is_whole_name(before, after) {
    gsub(/["\047]/, "", before)
    gsub(/["\047]/, "", after)
    sub(/[ \t]-[A-Za-z]$/, " ", before)
    return stands_alone(before, after)
}

function is_iface_variable(word) {
    return has_word("$IFACE ${IFACE} $LOGICAL ${LOGICAL}", word)
}

# In a dotted sysctl key, the dot of a VLAN name is written as a slash.
function rename_interface(command, old, new) {
    if (command ~ /net[.]ipv[46][.](conf|neigh)[.]/) {
        gsub(/[.]/, "/", old)
        gsub(/[.]/, "/", new)
    }
    return replace_name(command, old, new)
}

# Replaces the name of an interface wherever it stands alone, except in the name of a file.
function replace_name(text, old, new,    at, done) {
    while (old != "" && (at = index(text, old)) > 0) {
        done = done substr(text, 1, at - 1)
        text = substr(text, at + length(old))
        done = done (stands_alone(done, text) && !ends_in_file_path(done) ? new : old)
    }
    return done text
}

# eth0 is not meant in veth0, eth01 or eth0.5, nor in the sysctl key net.ipv4.conf.eth0/5.rp_filter.
function stands_alone(before, after) {
    return before !~ /[A-Za-z0-9_-]$/ && after !~ /^([A-Za-z0-9_-]|[.\/][0-9])/
}
'

awk_common=$awk_addresses$awk_commands

