# From the model to the output.

BEGIN {
    Refusals = ""
    HasNothingToKeep = 0
}

# Prints "NAME/FILE:TEXT" for each line of the new files, and "NAME/FILE unchanged" after a file that
# stays as it is. If the files cannot be edited safely, it prints one of these instead:
#
#   unclear: PATH: TEXT   for each line that is in the way
#   nothing to keep       address = "keep" is described for an interface that has none
function print_files(    names, count, i) {
    count = split(Ours, names, " ")
    for (i = 1; i <= count; i++)
        if (has_changed_file(names[i])) refuse_unclear_options(names[i])
    if (Refusals != "") printf "%s", Refusals
    else if (HasNothingToKeep) print "nothing to keep"
    else for (i = 1; i <= count; i++) print_interface(names[i])
}

function print_interface(name,    files, count, i, text, lines, total, j) {
    count = split(Files, files, " ")
    for (i = 1; i <= count; i++) {
        text = get_file_text(name, files[i])
        total = split(text, lines, "\n") - 1
        for (j = 1; j <= total; j++) print name "/" files[i] ":" lines[j]
        if (text != "" && !is_changed(name, files[i])) print name "/" files[i] " unchanged"
    }
}

function is_changed(name, file) {
    return get_file_text(name, file) != ((name, file) in Original ? Original[name, file] : "")
}

function has_changed_file(name,    files, i) {
    for (i = split(Files, files, " "); i > 0; i--)
        if (is_changed(name, files[i])) return 1
    return 0
}

function refuse_unclear_options(name,    lines, count, i) {
    count = select_lines(name, "options", "", lines)
    for (i = 1; i <= count; i++)
        if (Line[lines[i], "unclear"]) refuse_line(lines[i])
}

function refuse_line(line,    path) {
    if (line in IsRefused) return
    IsRefused[line] = 1
    path = Line[line, "interface"] "/" Line[line, "file"]
    Refusals = Refusals "unclear: " path ": " squeeze_spaces(Line[line, "text"]) "\n"
}

# Prints "NAME:HEIR" for each interface whose addresses move.
function print_moves(    names, count, i) {
    count = split(Ours, names, " ")
    for (i = 1; i <= count; i++)
        if (names[i] in Heir) print names[i] ":" Heir[names[i]]
}

# Prints "OLD=NEW" for each address that is replaced. OLD equals NEW if only the prefix length changes.
function print_replaced_addresses(    old) {
    for (old in Successor) print old "=" Successor[old]
}

# Prints each interface that has a described address, which etcnet would ignore because of a lease. With "dhcp-static",
# ipv4address is only a fallback for a failed request (config-ipv4).
function print_leased_interfaces(    names, count, i, method) {
    count = split(Ours, names, " ")
    for (i = 1; i <= count; i++) {
        method = get_option(names[i], "BOOTPROTO")
        if (!asks_for_lease(method)) continue
        if ((names[i] in HasPrimaryAddress) || (has_described_ipv6(names[i]) && !applies_static_ipv6(method)))
            print names[i]
    }
}
