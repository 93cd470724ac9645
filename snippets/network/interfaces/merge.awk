# Merges a described network into /etc/network/interfaces. The program runs no command.
#
#   awk -v Output=whole -v Classic= "$program" - FILE...
#
# Each line of the standard input starts with a tag:
#
#   wanted LINE            a line of the described stanzas
#   missing COMMAND        a command of ip that the running network still needs (see "missing" in the shell code)
#   own-address ADDRESS    the address that the name of the node resolves to now
#   script-mtu NAME SIZE   a script outside the file sets this MTU
#   resolver static        /etc/resolv.conf has the described name servers, and nothing generates that file
#   resolver KEY WORD...   a nameserver or search line that resolvconf already has
#
# The variable Output selects what is printed:
#
#   whole       the new file, or else one line "unclear: TEXT" for each line that we refuse to change
#   joined      those refusals, if any, and the new file with its continuation lines joined
#   moves       OLD:NEW for each interface that passes its addresses on to another
#   addresses   OLD=NEW for each address that is replaced
#   leases      each interface that is to have a described address beside a DHCP lease

BEGIN {
    File = create_file()
    Wanted = create_file()
}

!is_standard_input() { read_line(File, $0, FILENAME); next }

$1 == "wanted"      { read_described_line(Wanted, substr($0, length("wanted ") + 1)) }
$1 == "missing"     { read_missing_command(squeeze_spaces(substr($0, length("missing ") + 1))) }
$1 == "own-address" { Node["own-address"] = parse_address($2) }
$1 == "script-mtu"  { Node["script-mtu", $2] = $3 }
$1 == "resolver"    { Node["resolver", $2] = squeeze_spaces(Node["resolver", $2] " " $0) }

END {
    edit_file()
    if (Output == "moves") print_moves()
    else if (Output == "addresses") print_replaced_addresses()
    else if (Output == "leases") print_interfaces_beside_leases()
    else print_result(Output == "joined")
}

function read_missing_command(command,    words) {
    split(command, words, " ")
    if (words[2] == "link") Node["pending", words[4]] = 1
    if (words[2] == "address" && words[3] == "del") {
        Node["pending", words[6]] = 1
        Node["running-as", parse_address(words[4])] = parse_cidr(words[4], "")
    }
}

# A line that no edit has touched comes out byte for byte.
function print_result(is_joined,    line) {
    if (Refusals != "") {
        printf "%s", Refusals
        if (!is_joined) return
        print ""
    }
    for (line = Line[File, "next"]; line != File; line = Line[line, "next"])
        printf "%s\n", (is_joined ? format_logical_line(line) : Line[line, "text"])
}

function print_moves(    names) {
    for (names = Givers; names != ""; names = drop_first_word(names))
        print get_first_word(names) ":" Heir[get_first_word(names)]
}

function print_replaced_addresses(    address) {
    for (address in Successor) print address "=" Successor[address]
}

function print_interfaces_beside_leases(    stanzas, count, i, name, options, seen) {
    count = select_lines(File, "iface", stanzas)
    for (i = 1; i <= count; i++) {
        name = Stanza[stanzas[i], "name"]
        if (Stanza[stanzas[i], "family"] != "inet" || Stanza[stanzas[i], "method"] !~ /^dhcp/ || seen[name]++) continue
        if (select_options(Wanted, find_stanza(Wanted, name, "inet6"), "address", options) ||
            select_options(Wanted, find_stanza(Wanted, name, "inet"), "address", options)) print name
    }
}
