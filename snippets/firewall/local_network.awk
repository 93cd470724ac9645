# Prints the network of the first route that contains Address, as local_network in PVE::Firewall does. It reads
# /proc/net/route and /proc/net/ipv6_route. Routes shorter than /8, and the IPv6 default route, do not count.

# An IPv4 route has its destination in column 2 and its mask in column 8. An IPv6 route starts with both.
NF == 11 && $1 != "Iface" && parse_netmask(format_kernel_ipv4($8)) >= 8 {
    consider_route(format_kernel_ipv4($2) "/" parse_netmask(format_kernel_ipv4($8)))
}
length($1) == 32 && $2 != "00" {
    gsub(/..../, ":&", $1)
    consider_route(substr($1, 2) "/" parse_hex($2))
}
END { print (Found == "" ? "127.0.0.0/8" : Found) }

function consider_route(network) {
    if (Found == "" && is_in_network(Address, network)) Found = network
}

# The kernel prints the last octet first.
function format_kernel_ipv4(digits,    i, address) {
    for (i = 7; i > 0; i -= 2) address = address "." parse_hex(tolower(substr(digits, i, 2)))
    return substr(address, 2)
}
