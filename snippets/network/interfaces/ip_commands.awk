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
