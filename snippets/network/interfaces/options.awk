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

# Returns the canonical spelling of the first word of an option or a hook. That includes ifupdown2's aliases.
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
