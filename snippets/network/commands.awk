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
