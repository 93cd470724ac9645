# Answers a question about etcnet's files.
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
