# The edits, in their order. Whatever no edit touches is printed as it was read.
#
# Facts about the files as they were read, which survey_interface() records before any edit:
#   Method[NAME]    the value of BOOTPROTO
#   HadPort[NAME]   the bridge or bond listed a port
#   IsListed[NAME]  some described interface listed this one in HOST
#   Heir[NAME]      the interface that takes over its addresses, if that is another one
#
# Results:
#   Successor[ADDRESS]  the described address that replaces it
#   Refusals            the lines that prevent the change (print.awk)

function edit_files(    names, count, i) {
    count = split(Ours, names, " ")
    for (i = 1; i <= count; i++) survey_interface(names[i])
    for (i = 1; i <= count; i++) choose_heir(names[i])
    for (i = 1; i <= count; i++) choose_method(names[i])
    for (i = 1; i <= count; i++) {
        enable_interface(names[i])
        delete_ineffective_brctl_lines(names[i])
        comment_out_unused_addresses(names[i])
    }
    move_settings()
    for (i = 1; i <= count; i++) pass_on_mtu(names[i])
    for (i = 1; i <= count; i++) raise_mtu_of_new_port(names[i])

    # Addresses come first: a described route or name server may name the very address that is replaced.
    for (i = 1; i <= WantedCount; i++)
        if (Line[Wanted[i], "key"] == "address") ensure_address(Wanted[i])
    follow_replaced_addresses()
    for (i = 1; i <= WantedCount; i++)
        if (Line[Wanted[i], "key"] != "address") ensure_line(Wanted[i])
    for (i = 1; i <= count; i++) {
        prefer_described_addresses(names[i])
        override_disabling_defaults(names[i])
        pass_on_default_sysctls(names[i])
    }
    for (i = 1; i <= count; i++) separate_comments(names[i])
}

function survey_interface(name,    ports, i, lines, count) {
    Method[name] = (name, "options") in Original ? get_option(name, "BOOTPROTO") : ""
    for (i = split(get_option(name, "HOST"), ports, " "); i > 0; i--) HadPort[name] = IsListed[ports[i]] = 1
    if (ignores_static_addresses(Method[name])) return
    count = select_addresses(name, lines)
    for (i = 1; i <= count; i++) record_present_address(name, strip_prefix(Line[lines[i], "value"]))
}

# Like select_lines, for the addresses of both families.
function select_addresses(name, found,    ipv6, total, i, count) {
    count = select_lines(name, "ipv4address", "address", found)
    total = select_lines(name, "ipv6address", "address", ipv6)
    for (i = 1; i <= total; i++) found[++count] = ipv6[i]
    return count
}

# Deletes the options that keep etcnet from bringing the interface up at boot.
function enable_interface(name,    keys, i, last) {
    for (i = split("DISABLED NM_CONTROLLED SYSTEMD_CONTROLLED USE_HOTPLUG USE_PCMCIA KEEP_DOWN", keys, " "); i > 0; i--)
        while ((last = find_last_line(name, "options", keys[i])) && is_yes(Line[last, "value"])) unlink_line(last)
}

# The NetworkManager package sets these two in the default options.
function override_disabling_defaults(name) {
    if (is_yes(get_option(name, "NM_CONTROLLED"))) set_line(name, "options", "NM_CONTROLLED", "NM_CONTROLLED=no")
    if (is_yes(get_option(name, "DISABLED"))) set_line(name, "options", "DISABLED", "DISABLED=no")
}

# etcnet replaces AUTO with the name of the bridge only between two spaces, not next to a tab (create-bri).
function delete_ineffective_brctl_lines(name,    lines, i) {
    for (i = select_lines(name, "brctl", "", lines); i > 0; i--) {
        if (get_first_word(Line[lines[i], "value"]) != "AUTO" || Line[lines[i], "text"] ~ / AUTO /) continue
        unlink_line(lines[i])
        HadIneffectiveBrctl[name] = 1
    }
}

# Rewrites the last line of the file that has KEY, or else appends a line.
function set_line(name, file, key, text,    line) {
    line = find_last_line(name, file, key)
    if (line) parse_line(line, text)
    else append_line(name, file, text)
}

# True if the interface had a working file of this name, or has got one as an heir.
function is_existing_file(name, file) {
    if (file == "brctl" && (name in HadIneffectiveBrctl)) return 0
    return ((name, file) in Original) || ((name, file) in HasMovedLines)
}
