# --- Lines about the network, for awk: of files, and commands of ip

# shellcheck disable=SC2016
awk_names='
    # renamed(TEXT, OLD, NEW): the name where it stands by itself: "eth0" is not in "eth0.5".
    function renamed(text, old, new,    made) {
        text = " " text " "
        while (old != new && match(text, "[^A-Za-z0-9_-]" old "([^A-Za-z0-9_.-]|[.][^0-9])")) {
            made = made substr(text, 1, RSTART) new
            text = substr(text, RSTART + 1 + length(old))
        }
        return substr(made text, 2, length(made text) - 2)
    }

    # bare(ADDRESS): without the length of its network.
    function bare(address) {
        sub(/\/.*|\r/, "", address)
        return shortened(tolower(address))
    }

    # has_all(TEXT, WORDS): each of them stands in it.
    function has_all(text, words,    word, i) {
        text = shortened(text)
        for (i = split(shortened(words), word, " "); i > 0; i--) if (!index(text, " " word[i] " ")) return 0
        return 1
    }

    # shortened(TEXT): without the zeros that addresses of IPv6 may have or not, to be compared alone.
    function shortened(text) {
        if (text ~ /:.*:/) { gsub(/:0+/, ":", text); gsub(/::+/, "::", text) }
        return text
    }

    # bits(NETMASK): 24 for 255.255.255.0.
    function bits(mask,    part, i, sum) {
        for (i = split(mask, part, "."); i > 0; i--)
            sum += int((index(" 128 192 224 240 248 252 254 255", " " part[i]) + 3) / 4)
        return mask ~ /[.]/ ? sum + 0 : mask
    }

    # is_within(ADDRESS, NETWORK): both are of IPv4, and the network with its length has the address.
    function is_within(address, network,    one, other, i, size) {
        if (split(address, one, ".") != 4 || split(network, other, /[.\/]/) != 5) return 0
        for (i = 1; i <= 4; i++) {
            for (size = 1; other[5] < 8 * i && size < 256; other[5]++) size *= 2
            if (int(one[i] / size) != int(other[i] / size)) return 0
        }
        return 1
    }

    # gives_way(OLD, NEW): whether a described address takes the place of this one: 3 if the node is known by it, 2 if
    # only the last number differs, 1 if another one may have to. An interface has one of each network of IPv6.
    function gives_way(old, new) {
        if (bare(old) != bare(new) && (bare(old) in holder) || (old ~ /:/) != (new ~ /:/)) return 0
        if (bare(old) == bare(own_now)) return 3
        sub(/[.:][^.:]*$/, "", old)
        sub(/[.:][^.:]*$/, "", new)
        return old == new ? 2 : new !~ /:/ || is_classic != ""
    }

    # with_new_addresses(LINE): routes, rules and the like name an address that gives way; became[OLD] is the new one.
    function with_new_addresses(text,    made, word) {
        if (text ~ /^[ \t]*#/) return text
        while (match(text, /[0-9]+[.][0-9.]+|[0-9A-Fa-f]*:[0-9A-Fa-f:]+/)) {
            word = substr(text, RSTART, RLENGTH)
            made = made substr(text, 1, RSTART - 1) (bare(word) in became ? became[bare(word)] : word)
            text = substr(text, RSTART + RLENGTH)
        }
        return made text
    }

    # further_ports(LINE): those that nobody describes stay. If none is described the first one gives way.
    function further_ports(old,    word, i, n, first, more) {
        n = split(old, word, " ")
        first = 3
        for (i = 2; i <= n; i++) if (word[i] in above) first = 2
        for (i = first; i <= n; i++) if (!(word[i] in above) && !(word[i] in gets_address)) more = more " " word[i]
        return more
    }

    # loses_port(LINE, UPPER): one of the ports there is described for another bridge or bond, or with an address.
    function loses_port(ports, upper,    word, i) {
        for (i = split(ports, word, " "); i > 1; i--)
            if ((word[i] in gets_address) || (word[i] in above) && above[word[i]] != upper) return 1
        return 0
    }

    # interface(): which one the command in $0 is about, "" for none.
    function interface(    part, i) {
        if ($2 == "link") return $4
        if ($1 == "sysctl") return split($4, part, "/") == 5 && part[4] !~ /^(all|default)$/ ? part[4] : ""
        for (i = 4; i < NF; i++) if ($i == "dev") return $(i + 1)
        return ""
    }

    # read_state(): of a line of network_state, whose port an interface is to be, and who gets which address.
    function read_state() {
        is_stated[interface()]
        if ($5 == "master") {
            above[$4] = $6
            has_port[$6]
        }
        if ($2 == "address") {
            holder[bare($4)] = $6
            is_for[$6, bare($4)]
            gets_address[$6]
        }
    }

    # note_address(ADDRESS): nic has it today; the first one that is described says for whom all are.
    function note_address(address) {
        has_address[nic]
        if (!(address in holder)) return
        if (!(nic in wanted_by)) wanted_by[nic] = address
        if (holder[address] == nic) is_home[address]
        if (nic in is_stated) is_with_ours[address]
    }

    # heir_of(NIC): who gets its addresses: the interface that one of them is described for, unless that has it already;
    # or else the bridge whose port it is to be.
    function heir_of(nic,    to) {
        if ((nic in wanted_by) && gives_up(nic, wanted_by[nic])) return holder[wanted_by[nic]]
        for (to = nic; to in above;) to = above[to]
        return to
    }
    # gives_up(NIC, ADDRESS): a bridge of routed guests has the address of the uplink, too, and keeps it.
    function gives_up(nic, address) {
        if ((address in is_home) || (nic, address) in is_for) return 0
        return (nic in is_stated) || !(address in is_with_ours)
    }
    function find_heirs(    nic) {
        for (nic in has_address) if (heir_of(nic) != nic) heir[nic] = heir_of(nic)
    }
    function print_moves(    nic, old) {
        if (mode == "moves") for (nic in heir) print nic ":" heir[nic]
        if (mode == "addresses") for (old in became) print old "=" became[old]
    }

    # note_words(PART): has_word[PART, WORD] for each word of $0, and has_word[PART "-port", NAME] for each port that
    # it lists.
    function note_words(part,    word, i) {
        for (i = split($0, word, /[^0-9A-Za-z.:_-]+/); i > 0; i--) {
            has_word[part, tolower(word[i])]
            if (/(bridge[-_]ports|slaves|HOST)[ \t=]/) has_word[part "-port", word[i]]
        }
    }

    # is_of_link(COMMANDS): they set the link itself, whoever has its address, and do nothing else that matters.
    function is_of_link(commands) { return count_of_link(commands) > 0 }
    # count_of_link(COMMANDS): how many of them set the link; -1 if another one matters.
    function count_of_link(commands,    one, i, count) {
        for (i = split(commands, one, /&&|[|][|]|;/); i > 0; i--) {
            if (sets_link(one[i])) count++
            else if (first_word(one[i]) !~ /^(true|:|logger|sleep|\[+|test|esac|fi|set|exit|)$/) return -1
        }
        return count + 0
    }
    # first_word(COMMAND): the program that it calls, without its folder.
    function first_word(command) {
        while (sub(/^([ \t]+|[{(!]|[^ \t]*[)]|[A-Za-z_]+=[^ \t]*|case [^ ]+ in)/, "", command) ||
            sub(/^((pre-|post-)?up|if|then|elif|else|while|until|do)([ \t]|$)/, "", command)) {}
        sub(/[ \t\r].*/, "", command)
        sub(/^\/.*\//, "", command)
        return command
    }
    function sets_link(command) {
        return command ~ /[ \t\/=](ethtool|mii-tool|tc|brctl|bridge|ip([ \t]+-[^ \t]+)*[ \t]+l[a-z]*)[ \t]/ ||
            command ~ /[ \t\/](vconfig|ifenslave)[ \t]/ ||
            command ~ /[ \t\/]ifconfig[ \t].*[ \t](mtu|txqueuelen|-?promisc|hw)([ \t\r]|$)/ ||
            command ~ /\/sys\/class\/net\// || command ~ /^[ \t]*(mtu|hwaddress|slaves|[a-z]+-offload)/ ||
            command ~ /^[ \t]*(bridge|bond|vlan|link|ethernet|hardware|offload|driver|wpa)[-_]/
    }

    # moved(COMMANDS, OLD, NEW): as they are once NEW has the address of OLD.
    function moved(commands, old, new,    made, one) {
        while (match(commands, /&&|[|][|]|;/)) {
            one = substr(commands, 1, RSTART + RLENGTH - 1)
            commands = substr(commands, RSTART + RLENGTH)
            made = made moved_one(one, old, new)
        }
        return made (made != "" ? moved_one(commands, old, new) : renamed(commands, old, new))
    }
    function moved_one(command, old, new) {
        if (!sets_link(command)) return renamed(command, old, new)
        if (old != new) gsub(/[$]IFACE|[$][{]IFACE[}]/, old, command)
        return command
    }
'
