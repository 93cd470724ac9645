# --- ifupdown only: merging the description into /etc/network/interfaces
# The merge reads $described_lines, the stanzas; $network_lacks, the "ip" commands that the running network lacks;
# $own_now, the present address of the node's name; and $servers_lack, set if a described DNS server is not in effect.

# new_network whole|moves|addresses|leases [everywhere]: prints the new file, or one aspect of the change (see
# network/interfaces/merge.awk below). "everywhere" treats the included files as part of the file, as network_text does.
new_network() {
    merge_output=$1
    if [ -n "${2:-}" ]; then
        if [ "$1" = whole ]; then merge_output=joined; fi
        # shellcheck disable=SC2046 # the patterns are to be expanded
        set -- /etc/network/interfaces $(sourced_files)
    else
        set -- /etc/network/interfaces
    fi
    print_merge_input | run_interfaces_program "$awk_interfaces_merge" "Output=$merge_output" - "$@"
}

# print_merge_input: prints the described stanzas, and what the merge has to know about the running node.
print_merge_input() {
    prefix_lines wanted <<END
$described_lines
END
    prefix_lines missing <<END
${network_lacks:-}
END
    printf 'own-address %s\n' "${own_now:-}"
    print_script_mtus
    case $described_lines in *dns-nameservers*) print_resolver_state ;; *) ;; esac
}

# prefix_lines WORD: copies its input, with the word before each line.
prefix_lines() {
    while IFS= read -r input_line; do printf '%s %s\n' "$1" "$input_line"; done
}

# print_script_mtus: prints the interfaces whose present MTU is set by rc.local, or by a script in if-up.d or the like.
print_script_mtus() {
    mtu_commands=$(grep -r -h -s -E '^[^#]* mtu ' /etc/network/if-*.d /etc/rc.local)
    [ -n "$mtu_commands" ] || return 0
    grep -s -H -v -x 1500 /sys/class/net/*/mtu | while IFS=/: read -r _ _ _ _ mtu_device _ size; do
        case $mtu_device in *[!A-Za-z0-9_.-]*) continue ;; *) ;; esac
        if printf '%s\n' "$mtu_commands" 2>/dev/null | grep -q -w -E "^[^#]*($mtu_device|IFACE).* mtu $size"; then
            printf 'script-mtu %s %s\n' "$mtu_device" "$size"
        fi
    done
}

# print_resolver_state: prints where the described name servers come from, if /etc/resolv.conf already has them all.
print_resolver_state() {
    [ -z "${servers_lack:-}" ] || return 0
    if has_resolvconf; then
        # resolvconf generates the file, so only its own records count: a manual edit would not last.
        grep -h -s -E '^(nameserver|search|domain)[[:blank:]]' /run/resolvconf/interface*/* \
            /etc/resolvconf/resolv.conf.d/head /etc/resolvconf/resolv.conf.d/base /etc/resolvconf/resolv.conf.d/tail |
            sed 's/^domain/search/' | prefix_lines resolver
    else
        echo 'resolver static'
    fi
}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_interfaces_merge='
# --- network/interfaces/merge.awk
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

# --- network/interfaces/edit.awk
# The edits that make the file agree with the description.
#
# File and Wanted are the two parsed files. Beside them there are only:
#   Node[FACT], Node[FACT, KEY]   facts about the running node (see merge.awk)
#     pending, NAME        true if the link does not run as described yet
#     running-as, ADDRESS  the address with its present prefix length, if it does not run as described
#   Interface[name, FIELD]
#     described    true if Wanted mentions it
#     has_address  true if Wanted gives it an address
#     upper        the bridge or bond that Wanted makes it a port of
#     existed      true if the file had a stanza for it before any edit
#     is_heir      true if it has taken over the addresses of another
#     old_mtu      the MTU that those addresses had
#     changed      true if an edit has touched one of its stanzas
#   Described            the names of the described interfaces
#   Givers               the names of the interfaces that pass on their addresses
#   Heir[name]           the interface that takes over its addresses
#   Holder[address]      the interface that it is described for
#   Successor[address]   the address that replaces it
#   Refusals             the lines that we will not guess at; if there are any, the file is not changed

function edit_file() {
    index_interfaces()
    choose_heirs()
    note_old_mtus()
    move_addresses()
    join_heir_stanzas()
    ensure_stanzas()
    release_bond_members()
    ensure_loopback()
    inherit_mtus()
    ensure_name_servers()
    follow_replaced_addresses()
    refuse_unclear_lines()
}

function index_interfaces(    found, count, i, name, ports) {
    for (i = select_lines(File, "iface", found); i > 0; i--) Interface[Stanza[found[i], "name"], "existed"] = 1

    count = select_lines(Wanted, "iface", found)
    for (i = 1; i <= count; i++) mark_described(Stanza[found[i], "name"])

    count = select_settings(Wanted, "", "address", found)
    for (i = 1; i <= count; i++) {
        name = get_owner(found[i])
        Interface[name, "has_address"] = 1
        Holder[get_address(found[i])] = name
    }

    count = select_settings(Wanted, "", "bridge-ports bond-slaves vlan-raw-device", found)
    for (i = 1; i <= count; i++)
        for (ports = list_named_ports(Setting[found[i], "value"]); ports != ""; ports = drop_first_word(ports)) {
            name = get_first_word(ports)
            mark_described(name)
            if (Setting[found[i], "key"] != "vlan-raw-device") Interface[name, "upper"] = get_owner(found[i])
        }
}

function mark_described(name) {
    if (!Interface[name, "described"]++) Described = append_word(Described, name)
}

function ensure_stanzas(    stanzas, count, i) {
    count = select_lines(Wanted, "iface", stanzas)
    for (i = 1; i <= count; i++) {
        admit_vlan(stanzas[i])
        if (!is_implicit_vlan(stanzas[i])) ensure_stanza(stanzas[i])
    }
}

function ensure_stanza(wanted,    name, stanza, is_new) {
    name = Stanza[wanted, "name"]
    stanza = find_matching_stanza(wanted)
    is_new = !stanza
    if (is_new) stanza = create_stanza(name, Line[wanted, "text"])
    ensure_body(stanza, wanted)

    # The address was in another stanza after all, and classic ifupdown rejects a static stanza without one.
    if (is_new && Stanza[stanza, "method"] == "static" && !Stanza[stanza, "last_added"]) {
        delete_new_stanza(stanza)
        stanza = find_stanza(File, name, "")
    }
    # A port is brought up by its bridge or bond, so an existing one is left as it is.
    if (stanza && is_started(Wanted, name) && (is_new || Interface[name, "upper"] == "")) ensure_auto(stanza)
}

# Returns the stanza of the file that the described stanza WANTED is merged into, or 0.
function find_matching_stanza(wanted,    stanza) {
    stanza = find_stanza(File, Stanza[wanted, "name"], Stanza[wanted, "family"])
    # An interface without an IPv4 address needs no inet stanza beside its inet6 one.
    if (!stanza && Stanza[wanted, "method"] == "manual") stanza = find_stanza(File, Stanza[wanted, "name"], "inet6")
    return stanza
}

# Optional lines are defaults. They come only with a new interface, or with a new option just
# above them, and they never replace what the file says.
function ensure_body(stanza, wanted,    name, lines, count, i, want, needs_defaults) {
    name = Stanza[stanza, "name"]
    count = select_body(wanted, lines)
    for (i = 1; i <= count; i++) {
        # In "TEST || COMMAND" it is the last command that counts.
        want = get_last_setting(lines[i])
        if (!want || Setting[want, "key"] ~ /^dns-/) continue
        if (!Line[lines[i], "optional"]) needs_defaults = ensure_setting(stanza, want)
        else if (needs_defaults || !Interface[name, "existed"]) ensure_default(stanza, want)
    }
}

function ensure_default(stanza, want) {
    if (find_value(File, Stanza[stanza, "name"], Setting[want, "key"]) == "") ensure_setting(stanza, want)
}

# This and the ensure_ functions that it calls return true if they added a line.
function ensure_setting(stanza, want,    key) {
    key = Setting[want, "key"]
    if (key == "address" && is_option(want)) return ensure_address(stanza, want)
    if (key == "gateway" || key == "route") return ensure_route(stanza, want)
    if (key == "bridge-ports" || key == "bond-slaves") return ensure_ports(stanza, want)
    if (key == "bridge-vids") return ensure_vlans(stanza, want)
    if (key == "mtu") return ensure_mtu(stanza, want)
    if (is_option(want)) return ensure_option(stanza, want)
    if (find_agreeing_setting(File, want)) return 0
    return add_setting(stanza, want)
}

# For an option that has one value. A link option applies to the device, whichever stanza has it,
# so its other lines must go: they could override the described value.
function ensure_option(stanza, want,    name, present, count, i, kept) {
    name = Stanza[stanza, "name"]
    kept = find_agreeing_setting(File, want)
    if (kept && !Node["pending", name]) return 0

    if (Setting[want, "scope"] == "link") count = select_settings(File, name, Setting[want, "key"], present)
    else count = kept ? 0 : select_options(File, stanza, Setting[want, "key"], present)
    # A missing option means "no". Proxmox VE takes any bridge-vlan-aware line for "yes" (__read_etc_network_interfaces
    # in PVE::Network::Interfaces, and the hook "bridgevlan" of classic ifupdown).
    if (Setting[want, "value"] == "no") {
        for (i = 1; i <= count; i++) delete_setting(present[i])
        return 0
    }
    for (i = 1; i <= count; i++) {
        if (Setting[present[i], "value"] == Setting[want, "value"]) continue
        if (kept) delete_setting(present[i])
        else replace_setting(present[i], get_wanted_text(want))
        kept = 1
    }
    return kept ? 0 : add_setting(stanza, want)
}

function add_setting(stanza, want) {
    if (!is_option(want)) stanza = find_address_stanza(stanza)
    else if (Setting[want, "scope"] == "link") stanza = find_link_stanza(stanza)
    add_line(stanza, get_wanted_text(want))
    return 1
}

# Returns a setting of the same interface in FILE that says what WANT says, or 0.
function find_agreeing_setting(file, want,    present, count, i) {
    count = select_settings(file, get_owner(want), Setting[want, "key"], present)
    for (i = 1; i <= count; i++) {
        # A command with further arguments, such as the comment of a firewall rule, still agrees.
        if (index(Setting[present[i], "subject"] " ", Setting[want, "subject"] " ") != 1) continue
        if (Setting[present[i], "value"] == Setting[want, "value"]) return present[i]
    }
    return 0
}

function ensure_auto(stanza) {
    if (!is_started(File, Stanza[stanza, "name"])) insert_line(Line[stanza, "previous"], "auto " Stanza[stanza, "name"])
}

# If the file has "auto lo", its stanza may be in an included file.
function ensure_loopback(    lines, i, stanza) {
    for (i = select_lines(File, "auto", lines); i > 0; i--)
        if (has_word(Line[lines[i], "words"], "lo")) return
    stanza = find_stanza(File, "lo", "inet")
    ensure_auto(stanza ? stanza : insert_stanza_before(Line[File, "next"], "iface lo inet loopback"))
}

# If the resolver already works as described, the dns- options are not worth a network change
# of their own. They are then written only along with another edit.
function ensure_name_servers(    servers, search, stanza) {
    if (!select_settings(Wanted, "", "dns-nameservers", servers)) return
    select_settings(Wanted, "", "dns-search", search)
    if (!is_file_edited() && !is_needed_by_resolver(servers[1], "nameserver") &&
        (Line[Setting[search[1], "line"], "optional"] || !is_needed_by_resolver(search[1], "search"))) return

    stanza = find_matching_stanza(get_stanza(servers[1]))
    if (!stanza) stanza = find_stanza(File, get_owner(servers[1]), "")
    if (!stanza) return
    if (ensure_option(stanza, servers[1]) && search[1]) ensure_default(stanza, search[1])
    if (search[1] && !Line[Setting[search[1], "line"], "optional"]) ensure_option(stanza, search[1])
}

# KEY is what /etc/resolv.conf calls the option WANT.
function is_needed_by_resolver(want, key,    words) {
    if (!want || Node["resolver", "static"] != "") return 0
    # resolvconf passes on whatever the option says, so it must say the right thing.
    if (find_value(File, get_owner(want), Setting[want, "key"]) != "") return 1
    for (words = Setting[want, "value"]; words != ""; words = drop_first_word(words))
        if (!has_word(tolower(Node["resolver", key]), get_first_word(words))) return 1
    return 0
}

function refuse_unclear_lines(    line, following) {
    for (line = Line[File, "next"]; line != File; line = following) {
        following = Line[line, "next"]
        if (is_added(line)) continue
        if (Line[line, "unclear"] && Interface[get_interface(line), "changed"]) refuse_line(line)
        # A backslash at the very end of the file would swallow what we have added after it.
        if (is_continued(line) && following != File && (is_added(following) || is_in_same_file(line, following)))
            refuse_line(line)
    }
}

function is_in_same_file(line, other) {
    return Line[line, "path"] == Line[other, "path"]
}

function get_wanted_text(want) {
    return Line[Setting[want, "line"], "text"]
}

# --- network/interfaces/edit_moves.awk
# Moving the addresses of one interface to another, its heir; typically
# from a NIC to its new bridge. Routes go along, link settings stay, and edit_hooks.awk divides the hooks.

# The first described address that an interface has decides where all its addresses go.
function choose_heirs(    found, count, i, name, deciding, heir) {
    count = select_settings(File, "", "address", found)
    for (i = 1; i <= count; i++) {
        name = get_owner(found[i])
        if (deciding[name] == "") deciding[name] = (get_address(found[i]) in Holder) ? get_address(found[i]) : ""
    }
    count = select_lines(File, "iface", found)
    for (i = 1; i <= count; i++) {
        name = Stanza[found[i], "name"]
        if ((name in Heir) || !((name in deciding) || is_dynamic(found[i]))) continue
        heir = choose_heir(name, deciding[name])
        if (heir == name) continue
        Heir[name] = heir
        Givers = append_word(Givers, name)
    }
}

function is_dynamic(stanza) {
    return has_word("dhcp dhcp6 auto", Stanza[stanza, "method"])
}

# Without a described ADDRESS to follow, the addresses of a port go to its bridge.
function choose_heir(name, address) {
    if (address != "" && must_give_up(name, address)) return Holder[address]
    if (Interface[name, "upper"] == "") return name
    # It already is a port and its address does not run, so moving that would bring it to life.
    if (address == "" && is_bridge_port(name, "") && !Node["pending", name]) return name
    while (Interface[name, "upper"] != "") name = Interface[name, "upper"]
    return name
}

# Two interfaces may share an address: a bridge of routed guests has that of the
# uplink. An undescribed interface keeps its copy if a described one has one too.
function must_give_up(name, address,    settings, i) {
    if (has_address(File, Holder[address], address) || has_address(Wanted, name, address)) return 0
    if (Interface[name, "described"]) return 1
    for (i = select_settings(File, "", "address", settings); i > 0; i--)
        if (get_address(settings[i]) == address && Interface[get_owner(settings[i]), "described"]) return 0
    return 1
}

function has_address(file, name, address,    settings, i) {
    for (i = select_settings(file, name, "address", settings); i > 0; i--)
        if (get_address(settings[i]) == address) return 1
    return 0
}

# Works on a snapshot, because an heir may be passing on addresses of its own.
function move_addresses(    lines, count, i, name, is_split) {
    count = select_lines(File, "auto", lines)
    for (i = 1; i <= count; i++) rename_labels(lines[i])

    count = select_lines(File, "iface", lines)
    for (i = 1; i <= count; i++) {
        name = Stanza[lines[i], "label"]
        if ((name in Heir) && !is_split[name]++) split_off_link_lines(name)
    }
    for (i = 1; i <= count; i++) {
        name = Stanza[lines[i], "name"]
        if (name in Heir) move_stanza(lines[i], name, Heir[name])
    }
}

# "auto eth0:1" becomes "auto vmbr0:1". Classic ifupdown needs the interface up before its label.
function rename_labels(line,    text, labels, label, name, heir) {
    text = Line[line, "text"]
    for (labels = Line[line, "words"]; labels != ""; labels = drop_first_word(labels)) {
        label = get_first_word(labels)
        name = strip_label(label)
        if (label == name || !(name in Heir)) continue
        heir = Heir[name]
        text = replace_word(text, label, (Classic ? heir " " : "") heir substr(label, length(name) + 1))
    }
    rewrite_line(line, text)
}

# The interface gets a new stanza at the end of the file for what stays with the device.
function split_off_link_lines(name,    lines, count, i, hooks, hook_count, stays) {
    count = select_lines(File, "option hook", lines)
    for (i = 1; i <= count; i++) {
        if (Stanza[Line[lines[i], "stanza"], "label"] != name) continue
        if (Line[lines[i], "type"] == "hook") hooks[++hook_count] = lines[i]
        else stays[lines[i]] = is_link_line(lines[i])
    }
    choose_staying_hooks(hooks, hook_count + 0, name, stays)

    append_stanza("iface " name " inet manual")
    for (i = 1; i <= count; i++) {
        if (!stays[lines[i]]) continue
        if (uses_options(lines[i], "address")) refuse_line(lines[i])
        delete_line(lines[i])
        link_line(lines[i], Line[File, "previous"])
    }
}

function is_link_line(line) {
    return count_in_scope(line, "link") && !count_in_scope(line, "address") && !count_in_scope(line, "unknown")
}

function move_stanza(stanza, old, new,    label, lines, count, i) {
    label = Stanza[stanza, "label"]
    rewrite_line(stanza, replace_word(Line[stanza, "text"], label, new substr(label, length(old) + 1)))
    Interface[new, "is_heir"] = Interface[new, "changed"] = 1
    if (!has_known_method(stanza) || has_word(Line[stanza, "words"], "inherits")) refuse_line(stanza)
    count = select_body(stanza, lines)
    for (i = 1; i <= count; i++) {
        if (count_in_scope(lines[i], "unknown")) refuse_line(lines[i])
        if (Line[lines[i], "type"] == "hook") move_hook(lines[i], old, new)
    }
}

# Other methods, such as ppp and tunnel, create the device as well.
function has_known_method(stanza) {
    return is_dynamic(stanza) || has_word("static manual loopback", Stanza[stanza, "method"]) ||
        Stanza[stanza, "method"] == ""
}

# An heir may already have a manual stanza. Proxmox VE would take the method of the last one for the whole interface
# (__read_etc_network_interfaces in PVE::Network::Interfaces), so the manual ones join the stanza with the addresses.
function join_heir_stanzas(    stanzas, count, i, name, kept, is_passed) {
    count = select_lines(File, "iface", stanzas)
    for (i = 1; i <= count; i++) {
        name = Stanza[stanzas[i], "label"]
        if (!Interface[name, "is_heir"] || Stanza[stanzas[i], "family"] != "inet") continue
        if (!kept[name] || is_plain_manual(kept[name]) && !is_plain_manual(stanzas[i])) kept[name] = stanzas[i]
    }
    for (i = 1; i <= count; i++) {
        name = Stanza[stanzas[i], "label"]
        if (stanzas[i] == kept[name]) is_passed[name] = 1
        else if (kept[name] && is_plain_manual(stanzas[i])) join_stanza(stanzas[i], kept[name], is_passed[name])
    }
}

function is_plain_manual(stanza) {
    return Stanza[stanza, "family"] == "inet" && Stanza[stanza, "method"] == "manual" &&
        !has_word(Line[stanza, "words"], "inherits")
}

# Moves the lines of STANZA into KEPT, in the order of the file. A comment after a blank line is not part of it.
function join_stanza(stanza, kept, is_below,    name, was_started, lead_in, previous, lines, count, i) {
    name = Stanza[stanza, "name"]
    was_started = is_started(File, name)
    lead_in = Line[stanza, "previous"]
    previous = is_below ? find_last_line(kept) : kept
    count = select_body(stanza, lines)
    while (count && lines[count] != find_last_line(stanza)) count--
    for (i = 1; i <= count; i++) {
        delete_line(lines[i])
        link_line(lines[i], previous)
        previous = lines[i]
    }
    delete_stanza_header(stanza)
    if (!was_started || is_started(File, name)) return
    if (Line[lead_in, "keyword"] == "auto" && Line[lead_in, "words"] == name) delete_stanza_header(lead_in)
    ensure_auto(kept)
}

# Returns the last option or hook of the stanza, or the last comment that directly follows it, or else its first line.
function find_last_line(stanza,    lines, count, i, last) {
    last = stanza
    count = select_body(stanza, lines)
    for (i = 1; i <= count; i++) {
        if (Line[lines[i], "type"] != "comment") last = lines[i]
        else if (Line[lines[i], "keyword"] != "" && Line[lines[i], "previous"] == last) last = lines[i]
    }
    return last
}

# The blank line above goes too, unless it still separates two stanzas.
function delete_stanza_header(line,    previous, following) {
    previous = Line[line, "previous"]
    following = Line[line, "next"]
    delete_line(line)
    if (previous != File && Line[previous, "keyword"] == "" && Line[following, "keyword"] == "") unlink_line(previous)
}

# --- network/interfaces/edit_addresses.awk
# Giving an interface its described address.

function ensure_address(stanza, want,    have) {
    have = find_agreeing_setting(File, want)
    if (!have) have = find_address_with_peer(stanza, get_address(want))
    if (have) {
        # ifupdown2 ignores a netmask above its address, for example.
        if (runs_with_other_prefix(want)) merge_netmasks(get_stanza(have))
        prefer_address(stanza, get_address(want))
        return 0
    }
    have = choose_address_to_replace(stanza, get_address(want))
    if (!has_known_method(stanza)) refuse_line(stanza)
    make_static(stanza, "dhcp dhcp6 auto")
    make_static(have ? get_stanza(have) : stanza, "manual")
    if (have) replace_address(stanza, have, want)
    else add_address(stanza, want)
    return !have
}

function runs_with_other_prefix(want,    cidr) {
    cidr = Node["running-as", get_address(want)]
    return cidr != "" && cidr != Setting[want, "subject"]
}

# With a peer, an address has no network of its own, so its prefix length does not matter.
function find_address_with_peer(stanza, address,    settings, i) {
    for (i = select_options(File, stanza, "address", settings); i > 0; i--)
        if (get_address(settings[i]) == address && has_own_option(get_stanza(settings[i]), "pointopoint"))
            return settings[i]
    return 0
}

# Returns the option that ADDRESS is most likely meant to replace, or 0.
function choose_address_to_replace(stanza, address,    settings, count, i, old, own, near, far, far_count) {
    count = select_options(File, stanza, "address", settings)
    for (i = 1; i <= count; i++) {
        old = get_address(settings[i])
        if (old == address) return settings[i]
        if (old == "" || (old in Holder) || is_ipv6(old) != is_ipv6(address)) continue
        if (old == Node["own-address"]) own = own ? own : settings[i]
        else if (differ_only_in_last_group(old, address)) near = near ? near : settings[i]
        else if (!far_count++) far = settings[i]
    }
    if (own || near) return own ? own : near
    # Classic ifupdown takes one address per stanza, so one has to make room.
    if (Classic) return far + 0
    # Of several IPv4 networks we cannot tell which is obsolete, and with IPv6 several are normal.
    return far_count == 1 && !is_ipv6(address) ? far : 0
}

function replace_address(stanza, have, want,    name, line, cidr) {
    name = Stanza[stanza, "name"]
    line = Setting[have, "line"]
    cidr = Setting[have, "subject"]
    if (is_merely_displaced(stanza, have, want)) add_line(stanza, "\tpost-up ip address replace " cidr " dev " name)
    else Successor[strip_prefix(cidr)] = get_address(want)

    if (find_netmask(line) != "" && Line[line, "words"] !~ /\//) merge_netmasks(Line[line, "stanza"])
    replace_setting(get_last_setting(line), get_wanted_text(want))
    delete_derived_options(line)
    prefer_address(stanza, get_address(want))
}

# Deletes the options that were derived from the old address on LINE. Such an option belongs to the address
# above it, or else to the first one. A peer always belongs to the first one (addons/address.py of ifupdown2).
function delete_derived_options(line,    addresses, first, options, count, i, key, owner) {
    select_own_options(Line[line, "stanza"], "address", addresses)
    owner = first = Setting[addresses[1], "line"]
    count = select_own_options(Line[line, "stanza"], "address network broadcast pointopoint", options)
    for (i = 1; i <= count; i++) {
        key = Setting[options[i], "key"]
        if (key == "address") owner = Setting[options[i], "line"]
        else if ((key == "pointopoint" ? first : owner) == line) delete_setting(options[i])
    }
}

function has_own_option(stanza, keys,    options) {
    return select_own_options(stanza, keys, options) > 0
}

# Returns true if HAVE gives up its line only because classic ifupdown needs the room.
function is_merely_displaced(stanza, have, want,    old, settings, i, others) {
    old = get_address(have)
    if (old == Node["own-address"] || differ_only_in_last_group(old, get_address(want))) return 0
    for (i = select_options(File, stanza, "address", settings); i > 0; i--)
        if (!is_ipv6(get_address(settings[i])) && !(get_address(settings[i]) in Holder)) others++
    return is_ipv6(old) || others > 1
}

# The kernel prefers the first IPv4 address as a source, but the last IPv6 address.
function add_address(stanza, want,    settings, i) {
    merge_netmasks(stanza)
    if (is_ipv6(get_address(want)))
        for (i = select_options(File, stanza, "address", settings); i > 0; i--) {
            if (get_stanza(settings[i]) != stanza || !is_ipv6(get_address(settings[i]))) continue
            add_line_after(find_end_of_address(Setting[settings[i], "line"]), get_wanted_text(want))
            return
        }
    # As the first address, the new one would get the peer of the old one.
    if (has_own_option(stanza, "address") && select_own_options(stanza, "pointopoint", settings))
        refuse_line(Setting[settings[1], "line"])
    add_line(stanza, get_wanted_text(want))
}

# Returns the last of the lines below the last address of a stanza that belong to that address, or else LINE.
function find_end_of_address(line,    below) {
    for (below = line; Line[below, "stanza"] == Line[line, "stanza"]; below = Line[below, "next"])
        if (has_word("scope preferred-lifetime", Line[below, "keyword"])) line = below
    return line
}

# After a move, ADDRESS swaps places with an undescribed one that the kernel would prefer as a
# source. Where nothing moves, the order of the addresses is the choice of the administrator.
function prefer_address(stanza, address,    settings, count, i, one, rival) {
    if (!Interface[Stanza[stanza, "name"], "is_heir"]) return
    count = select_options(File, stanza, "address", settings)
    for (i = 1; i <= count; i++) {
        one = settings[is_ipv6(address) ? count + 1 - i : i]
        if (get_address(one) == address) {
            if (rival) swap_addresses(Setting[one, "line"], Setting[rival, "line"])
            return
        }
        if (!rival && is_ipv6(get_address(one)) == is_ipv6(address) && !find_agreeing_setting(Wanted, one)) rival = one
    }
}

# Addresses that have options of their own stay in their order.
function swap_addresses(line, other,    keys, text) {
    keys = "network broadcast pointopoint scope preferred-lifetime"
    if (has_own_option(Line[line, "stanza"], keys) || has_own_option(Line[other, "stanza"], keys)) return
    merge_netmasks(Line[line, "stanza"])
    merge_netmasks(Line[other, "stanza"])
    text = Line[line, "text"]
    rewrite_line(line, Line[other, "text"])
    rewrite_line(other, text)
}

# Turns the netmask options of a stanza into prefix lengths. A netmask is paired with its
# address by position, so any change to the addresses could mispair them.
function merge_netmasks(stanza,    settings, i, line) {
    for (i = select_own_options(stanza, "address", settings); i > 0; i--) {
        line = Setting[settings[i], "line"]
        if (Line[line, "unclear"] || find_netmask(line) == "") continue
        rewrite_line(line, replace_word(Line[line, "text"], get_first_word(Line[line, "words"]),
            Setting[settings[i], "subject"]))
    }
    for (i = select_own_options(stanza, "netmask", settings); i > 0; i--) delete_setting(settings[i])
}

function make_static(stanza, methods,    text, at) {
    if (!has_word(methods, Stanza[stanza, "method"])) return
    text = Line[stanza, "text"]
    at = match(text, /[ \t\n]inet6?[ \t\\]/)
    rewrite_line(stanza, substr(text, 1, at) replace_word(substr(text, at + 1), Stanza[stanza, "method"], "static"))
}

# Returns the stanza that has the described address. Commands go there, because classic
# ifupdown would run those of an earlier stanza before the interface has the address.
function find_address_stanza(stanza,    options, have) {
    if (!select_options(Wanted, stanza, "address", options)) return stanza
    have = find_agreeing_setting(File, options[1])
    return have && is_in_like_stanza(have, stanza) ? get_stanza(have) : stanza
}

# Routes, rules and the like that name a replaced address get the new one.
function follow_replaced_addresses(    lines, count, i, settings, total, j, text) {
    count = select_lines(File, "option hook", lines)
    for (i = 1; i <= count; i++) {
        if (replace_addresses(Line[lines[i], "text"], Successor) == Line[lines[i], "text"]) continue
        if (gives_foreign_address(lines[i])) continue
        text = ""
        total = select_line_settings(lines[i], settings)
        for (j = 1; j <= total; j++) text = text format_with_new_addresses(settings[j])
        rewrite_line(lines[i], text)
    }
}

function format_with_new_addresses(setting,    text, want) {
    text = Setting[setting, "text"]
    if (is_comment(text) || Setting[setting, "key"] == "alias" || is_added(Setting[setting, "line"])) return text
    # The description may mean the old address itself: it could be the gateway now.
    want = find_agreeing_setting(Wanted, setting)
    if (want && replace_addresses(Setting[want, "text"], Successor) != Setting[want, "text"]) return text
    return replace_addresses(text, Successor)
}

# An interface that nobody describes keeps its copy of the old address.
function gives_foreign_address(line,    settings, i) {
    if (Interface[get_interface(line), "described"]) return 0
    for (i = select_line_settings(line, settings); i > 0; i--)
        if (Setting[settings[i], "key"] == "address") return 1
    return 0
}

# --- network/interfaces/edit_hooks.awk
# Dividing the hooks of an interface between the device and the heir of its addresses (edit_moves.awk).
#
# On the way up, all hooks of the device run before those of its heir; on the way down, after them. So a hook may
# stay with the device only if it needs none of the hooks that it would overtake. "Before" and "after" refer to the
# way up here, and are reversed for the way down.

# Sets STAYS[line] for each of HOOKS[1..count] that stays with the device NAME.
function choose_staying_hooks(hooks, count, name, stays,    i) {
    for (i = 1; i <= count; i++) stays[hooks[i]] = is_link_line(hooks[i])
    while (keep_one_dependency(hooks, count, name, stays)) continue
}

# Reunites one staying hook with a moving hook that it may need. Returns false if there is no such pair. A pre-up
# command may create the device, or need it to be down, so there the earlier hook stays. Otherwise the later one moves.
function keep_one_dependency(hooks, count, name, stays,    i, j, earlier, later) {
    for (i = 1; i <= count; i++)
        for (j = 1; j <= count; j++) {
            earlier = hooks[i]
            later = hooks[j]
            if (stays[earlier] || !stays[later] || !runs_before(earlier, later, i < j)) continue
            if (get_hook_rank(later) > 1) {
                if (is_self_contained(earlier) && configures_only(later, name)) continue
                if (names_interface(Line[later, "text"], name) && !exists_before_heir(name)) refuse_line(later)
                stays[later] = 0
                return 1
            }
            if (is_self_contained(earlier) && (configures_only(later, name) || needs_heir(earlier, name))) continue
            if (needs_heir(earlier, name)) refuse_line(earlier)
            stays[earlier] = 1
            return 1
        }
    return 0
}

# IS_ABOVE says whether LINE is above OTHER in the file.
function runs_before(line, other, is_above) {
    if (line == other || is_teardown(line) != is_teardown(other)) return 0
    if (get_hook_rank(line) != get_hook_rank(other)) return get_hook_rank(line) < get_hook_rank(other)
    return is_teardown(line) ? !is_above : is_above
}

function is_teardown(line) {
    return Line[line, "keyword"] ~ /down$/
}

# For classic ifupdown, post-up is another name for up, and pre-down for down (interfaces(5)).
function get_hook_rank(line) {
    if (has_word("pre-up post-down", Line[line, "keyword"])) return 1
    return Classic || has_word("up down", Line[line, "keyword"]) ? 2 : 3
}

# Returns true if LINE is known to prepare nothing for a later command that configures the device.
function is_self_contained(line,    settings, i, words, program) {
    for (i = select_line_settings(line, settings); i > 0; i--) {
        words = get_command_words(Setting[settings[i], "text"])
        program = get_first_word(words)
        if (!has_word("address neutral", classify_command(words)) || has_word("modprobe sleep", program)) return 0
        if (program == "ip" && !is_about_addresses(skip_ip_options(drop_first_word(words)))) return 0
    }
    return 1
}

# Takes the arguments of ip. Other objects, such as tunnel and netns, create something that a link command can refer to.
function is_about_addresses(arguments,    object) {
    object = get_first_word(arguments)
    return is_abbreviation(object, "address") || is_abbreviation(object, "route") || is_abbreviation(object, "rule") ||
        is_abbreviation(object, "neighbour") || object == "neighbor"
}

# Returns true if each command of LINE that matters is a link command for the interface NAME.
function configures_only(line, name,    settings, i) {
    for (i = select_line_settings(line, settings); i > 0; i--)
        if (Setting[settings[i], "scope"] != "neutral" && !names_interface(Setting[settings[i], "text"], name)) return 0
    return is_link_line(line)
}

# Returns true if LINE has a command that is about the addresses of NAME, and names that interface.
function needs_heir(line, name,    settings, i) {
    for (i = select_line_settings(line, settings); i > 0; i--) {
        if (has_word("link neutral", Setting[settings[i], "scope"])) continue
        if (names_interface(Setting[settings[i], "text"], name)) return 1
    }
    return 0
}

function names_interface(text, name) {
    text = expand_iface_variable(text, name, 0)
    return rename_interface(text, name, "") != text || index(text, "/sys/class/net/" name "/") > 0
}

# A NIC always exists. A bridge, bond or VLAN is created in time only if its heir is built on it.
function exists_before_heir(name,    upper, options) {
    for (upper = name; upper != ""; upper = Interface[upper, "upper"])
        if (upper == Heir[name] || index(Heir[name], upper ".") == 1) return 1
    return name !~ /[.]/ && !select_settings(File, name, "bridge-ports bond-slaves vlan-raw-device", options)
}

function move_hook(line, old, new,    text) {
    if (uses_options(line, "link") || hides_device(line, old)) refuse_line(line)
    text = move_commands(Line[line, "text"], old, new)
    # Unlike a NIC, a bridge has no kernel settings before it is up.
    if (Line[line, "keyword"] == "pre-up" && has_kernel_setting(line)) sub(/pre[-_]up/, "post-up", text)
    rewrite_line(line, text)
}

function has_kernel_setting(line,    settings, i) {
    for (i = select_line_settings(line, settings); i > 0; i--)
        if (Setting[settings[i], "subject"] ~ /net[.\/]ipv[46][.\/](conf|neigh)[.\/]/) return 1
    return 0
}

# A hook gets the options of its own stanza as variables, such as $IF_ADDRESS. Returns true if LINE uses one of SCOPE.
function uses_options(line, scope,    text, key) {
    text = Line[line, "text"]
    while (match(text, /[$][{]?IF_[A-Z0-9_]+/)) {
        key = substr(text, RSTART, RLENGTH)
        text = substr(text, RSTART + RLENGTH)
        sub(/^[${]+IF_/, "", key)
        if (get_option_scope(normalize_key(key)) == scope) return 1
    }
    return 0
}

# Returns true if LINE derives another name from that of the interface NAME, as in ${IFACE#en}, or if it may
# pass that name to a link command in another variable while the rest of the line is about the heir.
function hides_device(line, name,    settings, i, text, has_variable, may_assign) {
    for (i = select_line_settings(line, settings); i > 0; i--) {
        if (is_comment(Setting[settings[i], "text"])) continue
        text = expand_iface_variable(Setting[settings[i], "text"], name, 0)
        if (text ~ /[$][{](IFACE|LOGICAL)[^A-Za-z0-9_]/) return 1
        if (Setting[settings[i], "scope"] == "link" && text ~ /[$]/) has_variable = 1
        if (Setting[settings[i], "scope"] == "neutral" && names_interface(text, name)) may_assign = 1
    }
    return has_variable && may_assign && !is_link_line(line)
}

# --- network/interfaces/edit_routes.awk
# Giving an interface its described gateways and routes.

function ensure_route(stanza, want,    present, count, i, have) {
    if (find_agreeing_setting(File, want)) return 0
    count = select_settings(File, get_owner(want), Setting[want, "key"], present)
    for (i = 1; i <= count; i++) {
        if (Setting[present[i], "subject"] != Setting[want, "subject"]) continue
        if (Stanza[get_stanza(present[i]), "label"] != Stanza[stanza, "label"]) continue
        if (find_agreeing_setting(Wanted, present[i])) continue
        # Of several routes to one destination, those with a metric are the fallbacks.
        if (!have || (has_metric(have) && !has_metric(present[i]))) have = present[i]
    }
    if (!have) return add_setting(stanza, want)
    replace_route(stanza, have, want)
    return 0
}

function has_metric(route) {
    return has_word(Setting[route, "rest"], "metric")
}

# A command that says more than the description, or shares its line, only gets the new router.
function replace_route(stanza, have, want,    router) {
    if (is_option(have)) {
        replace_setting(have, get_wanted_text(want))
    } else if (is_alone_in_line(have) && is_in_like_stanza(have, stanza) && !has_further_attributes(have, want)) {
        rewrite_line(Setting[have, "line"], get_wanted_text(want))
    } else if (can_replace_router(have, want)) {
        router[Setting[have, "value"]] = Setting[want, "value"]
        rewrite_setting(have, replace_router(Setting[have, "text"], router))
    } else {
        refuse_line(Setting[have, "line"])
    }
}

# Returns true if the route HAVE has an attribute that WANT does not set, such as src or mtu.
function has_further_attributes(have, want,    rest) {
    rest = drop_pair(Setting[have, "rest"], "proto")
    if (has_metric(want)) rest = drop_pair(rest, "metric")
    return rest != "" && rest != "onlink"
}

function can_replace_router(have, want,    rest) {
    rest = Setting[have, "rest"]
    # On a reload, an earlier command of the line could fail because its route exists, and skip this one.
    if (!is_first_in_line(have)) return 0
    if (Setting[have, "value"] == "" || Setting[want, "value"] == "" || has_word(rest, "nexthop")) return 0
    if (has_word(Setting[want, "rest"], "onlink") && !has_word(rest, "onlink")) return 0
    return !has_metric(want) || find_word_after(rest, "metric") == find_word_after(Setting[want, "rest"], "metric")
}

# "ip route add" would fail while the old route exists. The destination could be the old router, so it is skipped.
function replace_router(command, router,    words, at) {
    split(skip_ip_options(drop_first_word(get_command_words(command))), words, " ")
    if (get_first_word(get_command_words(command)) == "ip") command = replace_word(command, words[2], "replace")
    at = match(command, /[ \t\n](via|gw)[ \t\\]/)
    return substr(command, 1, at) replace_addresses(substr(command, at + 1), router)
}

# --- network/interfaces/edit_ports.awk
# Giving a bridge or bond its described ports and VLANs.

# Ports that nobody describes stay, so a longer list than the described one is fine.
function ensure_ports(stanza, want,    name, present, count, i, ports) {
    name = Stanza[stanza, "name"]
    count = select_settings(File, name, Setting[want, "key"], present)
    for (i = 1; i <= count; i++) ports = append_word(ports, Setting[present[i], "value"])

    # Without the option, even "bridge-ports none", the interface would not be a bridge.
    if (!count && !has_bond_members(want)) return add_setting(stanza, want)
    if (!has_port_to_lose(ports, name) && has_wanted_ports(ports, want)) return 0

    for (i = 1; i <= count; i++)
        if (has_port_pattern(Setting[present[i], "value"])) refuse_line(Setting[present[i], "line"])
    for (i = 2; i <= count; i++) delete_setting(present[i])
    replace_ports(stanza, present[1], "\t" Setting[want, "key"] " " merge_ports(ports, Setting[want, "value"]))
    return 0
}

# Returns true if the description has another use for one of the PORTS of UPPER.
function has_port_to_lose(ports, upper,    names, name) {
    for (names = Described; names != ""; names = drop_first_word(names)) {
        name = get_first_word(names)
        if (!has_other_role(name, upper)) continue
        # A pattern may match less than we think, so the running network has the last word.
        if (has_word(list_named_ports(ports), name) || (Node["pending", name] && lists_port(ports, name))) return 1
    }
    return 0
}

function has_described_role(port) {
    return Interface[port, "upper"] != "" || Interface[port, "has_address"]
}

function has_other_role(port, upper) {
    return has_described_role(port) && Interface[port, "upper"] != upper
}

function has_wanted_ports(ports, want,    names, i) {
    for (i = split(list_named_ports(Setting[want, "value"]), names, " "); i > 0; i--)
        if (!lists_port(ports, names[i]) && !is_bond_member(names[i], get_owner(want))) return 0
    return 1
}

# With ifenslave, a NIC can name its bond in its own stanza. The bond then says "bond-slaves none", or nothing.
function is_bond_member(name, bond) {
    return find_value(File, name, "bond-master") == bond
}

function has_bond_members(want) {
    return Setting[want, "key"] == "bond-slaves" && has_wanted_ports("", want)
}

# A NIC stops naming a described bond if the description has another use for it.
function release_bond_members(    settings, i, bond) {
    for (i = select_settings(File, "", "bond-master", settings); i > 0; i--) {
        bond = Setting[settings[i], "value"]
        if (Interface[bond, "described"] && has_other_role(get_owner(settings[i]), bond)) delete_setting(settings[i])
    }
}

# The ports of a bridge must not stay in a stanza below the one that its address has moved into.
function replace_ports(stanza, have, text,    first) {
    first = find_stanza(File, Stanza[stanza, "label"], "")
    if (Setting[have, "key"] == "bond-slaves" || get_stanza(have) == stanza || get_stanza(have) == first) {
        replace_setting(have, text)
    } else {
        delete_setting(have)
        add_line(find_link_stanza(stanza), text)
    }
}

# Returns the stanza that new link options go into. Classic ifupdown creates a device from its first stanza.
function find_link_stanza(stanza) {
    return Classic ? find_stanza(File, Stanza[stanza, "label"], "") : stanza
}

# If the description knows none of the old ports, the first one is taken to be the old uplink and goes.
function merge_ports(old, wanted,    ports, count, i, knows_one) {
    count = split(list_named_ports(old), ports, " ")
    for (i = 1; i <= count; i++)
        if (has_described_role(ports[i])) knows_one = 1
    wanted = list_named_ports(wanted)
    for (i = knows_one ? 1 : 2; i <= count; i++)
        if (!has_described_role(ports[i]) && !has_word(wanted, ports[i]) && (knows_one || ports[i] != ports[1]))
            wanted = append_word(wanted, ports[i])
    return wanted == "" ? "none" : wanted
}

# If BRIDGE is "", any bridge will do.
function is_bridge_port(name, bridge,    settings, i) {
    for (i = select_settings(File, bridge, "bridge-ports", settings); i > 0; i--)
        if (lists_port(Setting[settings[i], "value"], name)) return 1
    return 0
}

# A bridge creates a port that is called PARENT.ID by itself, with the MTU of the parent. Such a
# VLAN needs no stanza unless the description says more about it.
function is_implicit_vlan(wanted,    name, parent, lines, i, want) {
    name = Stanza[wanted, "name"]
    parent = find_value(Wanted, name, "vlan-raw-device")
    if (name != parent "." find_value(Wanted, name, "vlan-id") || find_stanza(File, name, "")) return 0
    if (Interface[name, "upper"] == "" || !is_bridge_port(name, Interface[name, "upper"])) return 0
    for (i = select_body(wanted, lines); i > 0; i--) {
        want = get_last_setting(lines[i])
        if (!want || Line[lines[i], "optional"]) continue
        if (Setting[want, "key"] != "mtu" || Node["pending", name]) return 0
        if (Setting[want, "value"] + 0 != find_final_mtu(parent)) return 0
    }
    return 1
}

# A VLAN-aware bridge must pass the VLANs that the node itself is in, described or not.
function ensure_vlans(stanza, want,    line, stanzas, count, i, id, added) {
    line = Setting[want, "line"]
    count = select_lines(File, "iface", stanzas)
    for (i = 1; i <= count; i++) {
        id = find_vlan_id(stanzas[i], Stanza[stanza, "name"])
        if (id != "" && !has_vlan(Setting[want, "value"], id) && !has_word(added, id)) added = append_word(added, id)
    }
    if (added != "") parse_line(line, Line[line, "text"] " " added)
    return ensure_option(stanza, get_last_setting(line))
}

# Returns the VLAN ID if the stanza is that of a VLAN on PARENT, or else "".
function find_vlan_id(stanza, parent,    name, id) {
    name = Stanza[stanza, "name"]
    if (index(name, parent ".") == 1) id = substr(name, length(parent) + 2)
    else if (find_own_value(stanza, "vlan-raw-device") != parent) return ""
    else if (name ~ /^vlan[0-9]+$/) id = substr(name, length("vlan") + 1) + 0
    else id = find_own_value(stanza, "vlan-id")
    return id ~ /^[0-9]+$/ ? id "" : ""
}

# If the stanza WANTED is a VLAN on a VLAN-aware bridge, makes the bridge pass it.
function admit_vlan(wanted,    name, id, settings, count, i, text) {
    name = Stanza[wanted, "name"]
    id = find_value(Wanted, name, "vlan-id")
    if (id == "") return
    count = select_settings(File, find_value(Wanted, name, "vlan-raw-device"), "bridge-vids", settings)
    for (i = 1; i <= count; i++)
        if (has_vlan(Setting[settings[i], "value"], id)) return
    if (!count) return
    text = Setting[settings[1], "text"]
    if (!sub(/[ \t]+#/, " " id "&", text)) sub(/[ \t\r]*$/, " " id "&", text)
    replace_setting(settings[1], text)
}

function has_vlan(ranges, id,    parts, i, bounds, last) {
    for (i = split(ranges, parts, /[ ,]+/); i > 0; i--) {
        last = split(parts[i], bounds, "-")
        if (id + 0 >= bounds[1] + 0 && id + 0 <= bounds[last] + 0) return 1
    }
    return 0
}

# --- network/interfaces/edit_mtu.awk
# Giving an interface its described MTU, and keeping an MTU that is not described.

# A command or a script that sets another MTU would have the last word over the option.
function ensure_mtu(stanza, want,    name, size, commands, count, i, is_set) {
    name = Stanza[stanza, "name"]
    size = Setting[want, "value"]
    if (Node["script-mtu", name] != "" && Node["script-mtu", name] + 0 != size + 0)
        refuse("mtu " Node["script-mtu", name] ", in if-up.d or rc.local")
    count = select_settings(File, "", "set-mtu", commands)
    for (i = 1; i <= count; i++) {
        if (!affects_mtu_of(commands[i], name)) continue
        if (Setting[commands[i], "value"] == size) is_set = 1
        else if (override_mtu_command(commands[i], size)) is_set = 1
    }
    return is_set && !Node["pending", name] ? 0 : ensure_option(stanza, want)
}

# Deletes the command, or gives it the new size if it also sets something else. Returns true in the second case.
# Other commands on its line may rely on the old size, so such a line is refused.
function override_mtu_command(command, size,    text, at) {
    if (Setting[command, "rest"] == "" || !is_alone_in_line(command) || has_word(Setting[command, "rest"], ";")) {
        delete_setting(command)
        return 0
    }
    text = Setting[command, "text"]
    at = match(text, /[ \t\n]mtu[ \t\\]/)
    rewrite_setting(command, substr(text, 1, at) replace_word(substr(text, at + 1), Setting[command, "value"], size))
    return 1
}

# With classic ifupdown, a bridge follows the MTU that its port is given afterwards.
function affects_mtu_of(command, name,    device) {
    device = Setting[command, "subject"]
    if (get_owner(command) != name) return device == name
    if (device == "") return 1
    if (!Classic || runs_before_options(command)) return 0
    return Interface[device, "upper"] == name || is_bridge_port(device, name)
}

function runs_before_options(setting) {
    return Line[Setting[setting, "line"], "keyword"] == "pre-up"
}

# Returns the MTU that the stanzas of an interface leave it with, or 0 if they set none.
function find_mtu(file, name,    settings, count, i, step, size) {
    count = select_settings(file, name, "mtu set-mtu", settings)
    for (i = 1; i <= count; i++) {
        step = runs_before_options(settings[i]) ? "before" : is_option(settings[i]) ? "option" : "after"
        if (Setting[settings[i], "subject"] == "") size[step] = Setting[settings[i], "value"]
    }
    return ("after" in size ? size["after"] : "option" in size ? size["option"] : size["before"]) + 0
}

function find_final_mtu(name) {
    return find_mtu(Wanted, name) ? find_mtu(Wanted, name) : find_mtu(File, name)
}

function note_old_mtus(    name, size) {
    for (name in Heir) {
        size = find_mtu(File, name)
        if (!size) size = find_port_mtu(name)
        if (!size) size = Node["script-mtu", name] + 0
        if (size > Interface[Heir[name], "old_mtu"]) Interface[Heir[name], "old_mtu"] = size
    }
}

# A bridge without an MTU of its own has the one that its hooks give to a port.
function find_port_mtu(bridge,    commands, i) {
    for (i = select_settings(File, bridge, "set-mtu", commands); i > 0; i--)
        if (is_bridge_port(Setting[commands[i], "subject"], bridge)) return Setting[commands[i], "value"] + 0
    return 0
}

# An heir keeps the MTU that its addresses had, and a new port must carry the jumbo frames of its bridge.
function inherit_mtus(    found, count, i, name, ports) {
    count = select_lines(File, "iface", found)
    for (i = 1; i <= count; i++) {
        name = Stanza[found[i], "name"]
        if (Interface[name, "old_mtu"]) ensure_default_mtu(name, Interface[name, "old_mtu"])
    }
    count = select_settings(Wanted, "", "bridge-ports bond-slaves", found)
    for (i = 1; i <= count; i++)
        for (ports = Setting[found[i], "value"]; ports != ""; ports = drop_first_word(ports)) {
            name = get_first_word(ports)
            if (Node["pending", name] && find_upper_mtu(name) > 1500) ensure_default_mtu(name, find_upper_mtu(name))
        }
}

function find_upper_mtu(name) {
    for (name = Interface[name, "upper"]; name != ""; name = Interface[name, "upper"])
        if (find_final_mtu(name)) return find_final_mtu(name)
    return 0
}

function ensure_default_mtu(name, size,    stanza) {
    if (find_final_mtu(name)) return
    stanza = find_stanza(File, name, "inet")
    add_line(stanza ? stanza : append_stanza("iface " name " inet manual"), "\tmtu " size)
}

# --- network/interfaces/edit_lines.awk
# The elementary changes that the edits are made of. Those that alter a stanza
# record its interface as changed.

# Classic ifupdown brings interfaces up in file order and skips ports that do not
# exist yet, so a new port goes before its bridge or bond.
function create_stanza(name, text,    upper_line) {
    upper_line = find_first_upper_line(name)
    if (!upper_line) return append_stanza(text)
    while (is_lead_in(Line[upper_line, "previous"])) upper_line = Line[upper_line, "previous"]
    return insert_stanza_before(upper_line, text)
}

function find_first_upper_line(name,    lines, count, i, upper) {
    count = select_lines(File, "auto iface", lines)
    for (i = 1; i <= count; i++)
        for (upper = Interface[name, "upper"]; upper != ""; upper = Interface[upper, "upper"])
            if (has_word(Line[lines[i], "words"], upper)) return lines[i]
    return 0
}

# Returns true for a line that introduces the stanza below it: an auto line or a comment.
function is_lead_in(line) {
    return Line[line, "keyword"] == "auto" || Line[line, "keyword"] ~ /^#/
}

# A new stanza comes with a blank line, which is below it here and above it in append_stanza.
function insert_stanza_before(line, text,    stanza) {
    stanza = insert_line(Line[line, "previous"], text)
    insert_line(stanza, "")
    return stanza
}

function append_stanza(text) {
    append_line(File, "")
    return append_line(File, text)
}

function delete_new_stanza(stanza) {
    unlink_line(Line[stanza, Line[stanza, "next"] == File ? "previous" : "next"])
    unlink_line(stanza)
}

# Adds at the top: the web interface takes comments at the end of a stanza for its description.
function add_line(stanza, text,    previous) {
    previous = Stanza[stanza, "last_added"] ? Stanza[stanza, "last_added"] : stanza
    Stanza[stanza, "last_added"] = add_line_after(previous, text)
}

function add_line_after(previous, text) {
    mark_changed(previous)
    return insert_line(previous, text)
}

function rewrite_line(line, text) {
    if (text != Line[line, "text"]) touch_line(line)
    parse_line(line, text)
}

function delete_line(line) {
    touch_line(line)
    unlink_line(line)
    if (Stanza[Line[line, "stanza"], "last_added"] == line) Stanza[Line[line, "stanza"], "last_added"] = 0
}

function touch_line(line) {
    if (Line[line, "unclear"]) refuse_line(line)
    mark_changed(line)
}

# Replaces the whole line of SETTING.
function replace_setting(setting, text) {
    if (is_whole_line(setting)) rewrite_line(Setting[setting, "line"], text)
    else refuse_line(Setting[setting, "line"])
}

function delete_setting(setting) {
    if (is_whole_line(setting)) delete_line(Setting[setting, "line"])
    else refuse_line(Setting[setting, "line"])
}

# Replaces only the share that SETTING has in its line.
function rewrite_setting(setting, text,    line, settings, count, i, whole) {
    line = Setting[setting, "line"]
    count = select_line_settings(line, settings)
    for (i = 1; i <= count; i++) whole = whole (settings[i] == setting ? text : Setting[settings[i], "text"])
    rewrite_line(line, whole)
}

# Returns true if nothing else that matters would be lost with the line of SETTING.
function is_whole_line(setting) {
    return Setting[setting, "rest"] == "" && is_alone_in_line(setting)
}

function is_alone_in_line(setting,    line, settings) {
    line = Setting[setting, "line"]
    return select_line_settings(line, settings) - count_in_scope(line, "neutral") == 1
}

function is_first_in_line(setting,    settings, i) {
    select_line_settings(Setting[setting, "line"], settings)
    for (i = 1; settings[i] != setting; i++)
        if (Setting[settings[i], "scope"] != "neutral") return 0
    return 1
}

function mark_changed(line) {
    if (Line[line, "stanza"]) Interface[get_interface(line), "changed"] = 1
}

function is_file_edited(    line) {
    for (line = Line[File, "next"]; line != File; line = Line[line, "next"])
        if (Line[line, "text"] != Line[line, "original"] || Interface[get_interface(line), "changed"]) return 1
    return 0
}

function refuse_line(line,    text) {
    text = Line[line, is_added(line) ? "text" : "original"]
    refuse(squeeze_spaces(text) (text ~ /\\[ \t\r\n]*$/ ? " \\" : ""))
}

function refuse(text) {
    text = "unclear: " text
    if (!index(Refusals "\n", text "\n")) Refusals = Refusals (Refusals == "" ? "" : "\n") text
}
'

