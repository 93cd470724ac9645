# Prints the probe's facts about etcnet's files. Hooks and unknown files may contain passwords, so
# only their names are printed.
#
# Input: "NAME/FILE:" for each entry of an interface's directory, then "NAME/FILE:TEXT" for each line.
# Each fact is "configured INTERFACE KEY VALUE"; pvegen/probe/facts.py lists the keys.

/^[^:\/]*\/[^:\/]*:$/ { record_entry(substr($0, 1, length($0) - 1)) }
{ read_file_line($0) }

END {
    print_etcnet_facts()
    print_routing_facts()
}

function record_entry(path,    part) {
    split(path, part, "/")
    if (!has_word(Entries[part[1]], part[2])) Entries[part[1]] = append_word(Entries[part[1]], part[2])
}

# An interface that does not start at boot is gone after the next one.
function print_etcnet_facts(    names, count, i) {
    count = split(Interfaces, names, " ")
    for (i = 1; i <= count; i++) {
        if (has_word("default unknown", names[i]) || !((names[i], "options") in Original)) continue
        if (!is_no(get_option(names[i], "ONBOOT"))) print_interface_facts(names[i])
    }
}

function print_interface_facts(name,    method, mtu) {
    method = get_option(name, "BOOTPROTO")
    print "configured", name, "method", (method == "" ? "static" : method)
    if (get_option(name, "HOST") != "") print "configured", name, "below", get_option(name, "HOST")
    mtu = find_last_line(name, "iplink", "mtu")
    if (mtu) print "configured", name, "mtu", Line[mtu, "value"]
    print_values(name, "ipv4address", "address", "net-has")
    print_routes(name, "ipv4route")
    if (print_values(name, "ipv6address", "address", "net-has")) Routing[name, "has_ipv6"] = 1
    print_routes(name, "ipv6route")
    print_values(name, "resolv.conf", "search", "dns-search")
    print_values(name, "resolv.conf", "nameserver", "dns-nameservers")
    print_undescribed_files(name)
    record_routing(name)
}

# Prints the value of each line with KEY as the fact FACT, and returns their number.
function print_values(name, file, key, fact,    lines, count, i) {
    count = select_lines(name, file, key, lines)
    for (i = 1; i <= count; i++)
        if (Line[lines[i], "value"] != "") print "configured", name, fact, Line[lines[i], "value"]
    return count
}

function print_routes(name, file,    lines, count, i) {
    count = select_lines(name, file, "route", lines)
    for (i = 1; i <= count; i++)
        if (is_describable_route(Line[lines[i], "attributes"]))
            print "configured", name, "net-way", format_route(Line[lines[i], "value"], Line[lines[i], "router"])
}

function print_undescribed_files(name,    files, count, i, file) {
    count = split(Entries[name], files, " ")
    for (i = 1; i <= count; i++) {
        file = files[i]
        if (file ~ /^ipv[46](address|route)$|~$/ || has_word("options iplink brctl resolv.conf", file)) continue
        if (file == "ifup-post" && has_our_hook(name)) continue
        if (has_word("ifup-post sysctl.conf", file) && index(get_file_text(name, file), "ip_forward")) continue
        print "configured", name, "further", file
    }
}

function has_our_hook(name) {
    return index(get_file_text(name, "ifup-post"), "\n# Guests on " name " reach the world") > 0
}

# Only our own hook counts, because a node script would overwrite any other one.
function record_routing(name,    lines, count, i, key) {
    count = select_lines(name, "sysctl.conf", "", lines)
    for (i = 1; i <= count; i++) {
        key = Line[lines[i], "key"]
        # A key with slashes may have dots of its own, in the name of a VLAN.
        if (key !~ /\//) gsub(/[.]/, "/", key)
        if (key ~ /^net/ && Line[lines[i], "value"] == "1") record_routing_command(name, "echo 1 >/proc/sys/" key)
    }
    count = has_our_hook(name) ? select_lines(name, "ifup-post", "", lines) : 0
    for (i = 1; i <= count; i++) record_routing_command(name, Line[lines[i], "text"])
}
