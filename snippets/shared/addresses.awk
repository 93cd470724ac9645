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
