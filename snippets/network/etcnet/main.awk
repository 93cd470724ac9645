# Merges a described network into etcnet's files. The program reads no file and
# runs no command. Its input has sections, each headed by a line "= SECTION":
#
#   = described   the described state lines (running/state_lines.awk)
#   = missing     those of them that are not in effect
#   = files       NAME/FILE:TEXT for each line of the present files, including those in default/
#   = wanted      NAME/FILE, a mark and TEXT for each described line. The mark says when to write it:
#                   :  always
#                   ~  in a new file, or if etcnet would otherwise use another value
#                   +  if the file does not set this option
#                   ?  only in a new file
#
# Variables:
#   Ours             the described interfaces
#   Files            the names of the files that we edit
#   OwnAddress       what the name of the node resolves to now
#   ResolverDiffers  not empty if /etc/resolv.conf lacks the described name servers
#   Output           whole, moves, addresses or leases; see print.awk

BEGIN {
    Section = ""
    WantedCount = 0
}

$1 == "=" { Section = $2; next }
NF == 0 { next }
Section == "described" { parse_state_line($0, Item); record_described(Item) }
Section == "missing" { parse_state_line($0, Item); record_missing(Item) }
Section == "files" { read_file_line($0) }
Section == "wanted" { read_wanted_line($0) }

END {
    edit_files()
    if (Output == "moves") print_moves()
    else if (Output == "addresses") print_replaced_addresses()
    else if (Output == "leases") print_leased_interfaces()
    else print_files()
}

function record_missing(item) {
    if (is_link_item(item, "master")) IsNewPort[item["interface"]] = GetsNewPort[item["value"]] = 1
}

function has_described_ipv6(name) {
    return (name, "ipv6address", "address") in WantedLine
}

# A wanted line is parsed like any other, but belongs to no file. Wanted[1..WantedCount] lists them.
function read_wanted_line(record,    at, path, line) {
    at = match(record, /[:~+?]/)
    split(substr(record, 1, at - 1), path, "/")
    Wanted[++WantedCount] = line = create_line(path[1], path[2], substr(record, at + 1))
    Line[line, "mark"] = substr(record, at, 1)
    WantedLine[path[1], path[2], Line[line, "key"]] = line
}
