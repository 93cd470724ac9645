# Converts the output of ip(8) into state lines (state_lines.awk). Leaves out
# whatever the kernel creates by itself. The input is, in this order:
#
#   ip -d -o link show
#   ip -o address show
#   for each of -4 and -6: that word on a line, "ip rule show", "ip -o route show table all"

BEGIN { Family = "" }

/^-[46]$/ { Family = $0; next }
{
    # With -o, ip joins the lines of an entry with a backslash. It prints "rto_min lock" but does not accept it.
    gsub(/[ \t\\]+/, " ")
    sub(/ rto_min lock/, " rto_min")
}
Family != "" { if (!is_automatic_route($0)) print_route_or_rule($0); next }
$2 ~ /:$/ { print_link($0); next }
!is_automatic_address($0) { print_address($0) }

function is_automatic_route(entry) {
    if (entry ~ /^(0|3276[67]): / || entry ~ /\[l3mdev/ || entry ~ / proto (ra|redirect)( |$)/) return 1
    # Old kernels do not mark their own IPv6 routes with "proto kernel".
    if (Family == "-6" && entry ~ /^(local|multicast|anycast) | table local( |$)/) return 1
    # ifupdown2 adds a gateway with "proto kernel".
    return entry ~ / proto kernel( |$)/ && entry !~ /^default /
}

function is_automatic_address(entry) {
    return entry ~ / inet6? (127[.]|::1\/|fe80:)/ || entry ~ / (temporary|mngtmpaddr|kernel_ra) /
}

# Drops the status words that ip prints but does not accept.
function print_route_or_rule(entry,    word, count, i, line) {
    count = split(entry, word, " ")
    line = "ip " Family (word[1] ~ /^[0-9]+:$/ ? " rule add pref" : " route add")
    for (i = 1; i <= count; i++) {
        if (word[i] ~ /^[0-9]+(sec|:)$/) sub(/(sec|:)$/, "", word[i])
        if (word[i] ~ /^(nhid|error|users|age)$/) i++
        else if (word[i] !~ /^(linkdown|dead|(rt_)?offload|offload_failed|(rt_)?trap|.detached.)$/)
            line = line " " word[i]
    }
    print line
}

# The entry starts "5: eth0.5@eth0: <BROADCAST,UP>". Apart from the MTU and VLAN
# filtering, an attribute is printed only if it differs from the kernel's default.
function print_link(entry,    word, count, names, set, i, pair) {
    sub(/ alias .*/, "", entry)    # free text
    count = split(entry, word, " ")
    split(word[2], names, /[@:]/)
    set = "ip link set " names[1]
    print set, (word[3] ~ /[<,]UP[,>]/ ? "up" : "down")
    if (word[3] ~ /PROMISC/) print set, "promisc on"
    for (i = 4; i < count; i++) {
        pair = word[i] " " word[i + 1]
        if (pair ~ /^(mtu|master|qlen) / && pair != "qlen 1000") print set, pair
        else if (pair ~ /^(vlan_filtering .|stp_state 1|ageing_time 0|mcast_snooping 0|mcast_querier 1)$/)
            print set, "type bridge", pair
        else if (pair == "bond mode") print set, "type bond mode", word[i + 2]
        else if (pair == "vlan protocol") print "ip link add", names[1], "link", names[2], "type vlan id", word[i + 4]
    }
}

# The entry starts "3: vmbr0 inet 10.0.0.1/24".
function print_address(entry,    word, count, i, line) {
    count = split(entry, word, " ")
    line = "ip address add " word[4]
    for (i = 5; i < count; i++) {
        if (word[i] ~ /_lft$/ && sub(/sec$/, "", word[i + 1]) || word[i] ~ /^(peer|brd|metric|scope)$/)
            line = line " " word[i] " " word[i + 1]
    }
    print line, "dev", word[2] (word[3] == "inet6" ? " nodad" : "")
}
