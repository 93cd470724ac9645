# --- Only with etcnet: the files of our interfaces as they are to be

# new_network whole|moves|addresses: prints the new files, as lines FILE:LINE, and "FILE as it is" for each that is so
# already; or which interface gives its address to which, as "eth0:vmbr0"; or which address gives way to which, as
# OLD=NEW. Routes, name servers and settings go with the address.
new_network() {
    # shellcheck disable=SC2086 # they are words
    files_now=$(cd /etc/net/ifaces 2>/dev/null && grep -r -s -e '' $network_interfaces | sort -s -t : -k 1,1)
    # The files that turn IPv6 on beside an interface's own options. Those for NICs do not count for a bridge.
    ipv6_by=$(grep -r -l -s -i -E -e "^CONFIG_IPV6$is_on" /etc/net/ifaces/default /etc/net/ifaces/*/options.d)
    by_default=$(grep -s -e '^BOOTPROTO=' /etc/net/ifaces/default/options)
    {
        printf '= state\n%s\n= lacks\n%s\n' "$network_state" "${network_lacks:-}"
        printf '= leases\n'
        for made in $network_interfaces; do printf '%s/options:%s\n' "$made" "${by_default##*"$line_break"}"; done
        for part in leases addresses lines; do printf '= %s\n%s\n' "$part" "$files_now"; done
        printf '= described\n'
        described_files
    } | ipv6_by="$ipv6_by" awk -v mode="$1" -v files=" $network_names " -v own_now="${own_now:-}" \
        -v lacks_servers="$(command -v lacks_servers >/dev/null && lacks_servers)" \
        "$awk_names$awk_lines"'
        $1 == "=" {
            part = $2
            if (part == "lines") find_heirs()
            if (part == "described") frames_go_along()
            next
        }
        part == "state" { read_state(); next }
        part == "lacks" { if ($5 == "master") { gets_port[$6]; is_new_port[$4] } next }
        !NF { next }
        { read_line() }
        # Beside a lease etcnet reads no file with addresses, unless "static" is there, too (config-ipv4).
        part == "leases" && file sets == "optionsBOOTPROTO" {
            is_leased[nic] = says ~ / (dhcp|ipv4ll)/ && says !~ /static|dhcp6/
        }
        part == "addresses" { note_addresses(); if (sets == "HOST") note_words("file") }
        part == "lines" { take_over() }
        part == "described" { describe() }
        END { if (mode == "whole") print_files(); else print_moves() }'
}

# Of new_network. path[N], line[N]: the N-th line of the new files; option[N]: what it sets; means[N]: what it says,
# in one spelling.
# shellcheck disable=SC2016
awk_lines='
    # read_line(): "NIC/FILE:TEXT" into nic, file and text; says is what it means, "" for a comment; sets what it is
    # about.
    function read_line(    at, place) {
        at = match($0, part == "described" ? "[:~?+]" : ":")
        split(substr($0, 1, at - 1), place, "/")
        nic = place[1]
        file = place[2]
        mark = substr($0, at, 1)
        text = says = substr($0, at + 1)
        if (file == "options") sub(/[ \t]#[^"\047]*$/, "", says)
        gsub(/[ \t\r="\047]+/, " ", says)
        gsub(/^ | $|^#.*/, "", says)
        if (says == "HOST") says = "HOST none"
        if (says ~ /^(ONBOOT|CONFIG_[A-Z0-9]+) ([Yy]|[Tt][Rr][Uu][Ee]|[Oo][Nn]|1)/) sub(/ .*/, " yes", says)
        if (match(says, /\/255[.][0-9.]+/)) sub(/\/255[.0-9]+/, "/" bits(substr(says, RSTART + 1, RLENGTH - 1)), says)
        if (file ~ /^ipv/ && sub(file ~ /4/ ? "/32( |$)" : "/128( |$)", " ", says)) sub(/ $/, "", says)
        if (file ~ /address$/) sub(/ .*/, "", says)
        if (file ~ /route$/) gsub("^(add|append|replace|change) | dev " nic "$", "", says)
        sets = file ~ /address$/ && says != "" ? "address" : says
        if (file !~ /route$/) sub(/ .*/, "", sets)
        gsub(/ (via|dev|src|proto) [^ ]+| onlink/, "", sets)
        if (file ~ /route$/) sub(/^(to )?(default|0([.]0[.]0[.]0)?\/0|::\/0)/, "default", sets)
    }

    # note_addresses(): who has some, and for whom the first of them that is described is.
    function note_addresses() {
        if (is_leased[nic]) has_address[nic]
        else if (sets == "address") note_address(bare(says))
    }

    # take_over(): a line of today, where it is right then.
    function take_over(    to) {
        is_now[nic "/" file, ++length_now[nic "/" file]] = text
        # Hooks and the like, and what keeps etcnet from bringing the interface up.
        if (!index(files, " " file " ")) return
        # etcnet does not read what has tabs (create-bri).
        if (file == "brctl" && text ~ /\t/) { is_unread[nic]; return }
        if (says ~ /^(DISABLED|(NM|SYSTEMD)_CONTROLLED|USE_HOTPLUG|USE_PCMCIA|KEEP_DOWN) ([Yy]|[Tt]|[Oo][Nn]|1)/) return
        # Name servers that are left on a port without an address go to its bridge, too, unless all is as described.
        to = nic
        if (file == "resolv.conf" && !(nic in has_address) && (lacks_servers || !(("file-port", nic) in has_word)))
            while (to in above) to = above[to]
        if (nic in heir) to = heir[nic]
        if (file == "ipv4address" && says != "" && is_leased[nic] && (to in gets_address)) {
            text = "# " text
            says = sets = ""
        }
        if (is_leased[nic] && !(to in way)) way[to] = "dhcp"
        if (sets == "address") way[to] = "static"
        if (sets == "BOOTPROTO" && is_leased[nic]) way[to] = substr(says, 11)
        if (says == "BOOTPROTO dhcp6") asks_for_ipv6[to]
        if (sets == "HOST" && says != "HOST none") had_port[nic]
        if (file == "iplink" && match(says, /mtu [0-9]+/)) mtu_of[nic] = substr(says, RSTART, RLENGTH)
        if (file == "ipv6address" && to != nic && has_ipv6("default/options-eth"))
            if (!is_twice[to, "options", "CONFIG_IPV6 yes"]++) add_option(to, "CONFIG_IPV6", "yes")
        if (file !~ /^(ipv|ipneigh|resolv|sysctl)/ && says != "CONFIG_IPV6 yes") to = nic
        if (to == nic || file != "options") is_there[to, file]
        if (says != "" && is_twice[to, file, says]++ && (to != nic || file != "options")) return
        add(to "/" file, says == "" ? text : renamed(text, nic, to))
        is_moved[lines] = to != nic
        # Of several options with one name the last one counts.
        if (file != "options") return
        option[line_of[path[lines], sets]] = ""
        line_of[path[lines], sets] = lines
    }

    # has_ipv6(OPTIONS): that file turns it on, or one in its folder.
    function has_ipv6(options) { return ENVIRON["ipv6_by"] ~ ("/" options "([.]d/|\n|$)") }

    function add_option(to, name, value) {
        add(to "/options", name "=" value)
        option[lines] = name
        means[lines] = name " " value
    }

    # frames_go_along(): who gets an address has frames of the same size, unless it has its own.
    function frames_go_along(    giver, to) {
        sets = "mtu"
        for (giver in heir) if ((giver in mtu_of) && !(heir[giver] in mtu_of)) add_mtu(heir[giver], mtu_of[giver])
        # What becomes a port takes frames as large as those of whom it is for.
        for (giver in is_new_port) {
            for (to = giver; (to in above) && !(to in mtu_of);) to = above[to]
            if (to != giver && (to in mtu_of) && substr(mtu_of[to], 5) > 1500) add_mtu(giver, mtu_of[to])
        }
    }
    function add_mtu(to, text) {
        says = text
        mtu_of[to] = text
        add(to "/iplink", text)
    }

    # describe(): a described line is there, takes the place of one that nobody describes, or is added.
    function describe(    old, i, n, word, is_same, is_own, fit, best, far) {
        # A bridge that is there and has no port has none to wait for.
        if (file == "brctl" && ((nic, "options") in is_there) && !(nic in has_port)) return
        if (says == "BOOTPROTO keep" && (nic in way)) {
            # The defaults may say so.
            if (is_leased[nic] && !((nic "/options", "BOOTPROTO") in line_of)) return
            text = "BOOTPROTO=" way[nic]
            says = "BOOTPROTO " way[nic]
        }
        if (says == "BOOTPROTO static" && (nic in asks_for_ipv6)) {
            text = "BOOTPROTO=dhcp6"
            says = "BOOTPROTO dhcp6"
        }
        if (says == "CONFIG_IPV6 yes" && has_ipv6("(default|" nic ")/options")) mark = "~"
        is_own = file == "ipv4address" && !has_own[nic]++
        for (i = 1; i <= lines; i++) {
            if (path[i] != nic "/" file) continue
            # What a route has beside its way, as a metric, stays.
            is_same = file ~ /route$/ && index(means[i], says " ") == 1 && means[i] !~ / table /
            if (option[i] == sets && has_all(" " means[i] " ", says))
                is_same = sets != "HOST" || !loses_port(means[i], nic)
            if (says == "HOST none" && option[i] == sets) is_same = !loses_port(means[i], nic)
            if (says == "BOOTPROTO static" && means[i] == "BOOTPROTO none") is_same = !(nic in gets_address)
            if (is_same) {
                is_wanted[i] = 1
                # etcnet itself gives a broadcast address to NICs alone.
                if (line[i] ~ / (brd|broadcast) / || text !~ / broadcast /) return
                if (is_moved[i]) line[i] = line[i] " broadcast +"
                return
            }
            if (option[i] != sets || is_wanted[i]) continue
            fit = sets == "address" ? gives_way(means[i], says) : 1
            if (fit == 1) far++
            if (fit > best) {
                best = fit
                old = i
            }
        }
        # Of several addresses in other networks nobody knows which one is on the way out.
        if (sets == "address" && best == 1 && far > 1) old = 0
        # What new bridges begin with is for one that gets a port now, too: else nothing would pass for 15 seconds.
        if ((file == "brctl" || sets == "BRIDGE_OPTIONS") && ((nic, "options") in is_there) && !gets_options()) return
        if (old ? mark ~ /[?+]/ : mark ~ /[?~]/ && ((nic, file) in is_there)) return
        if (!old) {
            add(nic "/" file, text)
            # A gateway that only a route leads to needs that one first; and a node speaks from its first address.
            comes_first[lines] = is_own || file ~ /route$/ && text !~ / via /
            return
        }
        if (sets == "HOST") sub(/\047$/, further_ports(means[old]) "&", text)
        # Further options stay, and what stands beside a router or the MTU.
        n = split(means[old], word, " ")
        if (line[old] ~ /(via|mtu)[ \t]/ && match(text, /(via|mtu) [^ ]+/)) {
            says = substr(text, RSTART, RLENGTH)
            text = line[old]
            sub(/(via|mtu)[ \t]+[^ \t]+/, says, text)
        }
        if (sets == "address") became[bare(means[old])] = substr(says, 1, index(says "/", "/") - 1)
        if (sets == "BONDOPTIONS") for (i = 2; i < n; i += 2)
            if (!index(" " says " ", " " word[i] " ")) sub(/\047$/, " " word[i] "=" word[i + 1] "&", text)
        line[old] = text
        means[old] = says
        is_wanted[old] = 1
    }

    function gets_options(    port) {
        for (port in above) if (above[port] == nic && !(nic in had_port)) return 1
        return (nic in gets_port) || (nic in is_unread)
    }

    # print_files(): the described address stays before those that come from ports: a node speaks from the first, and
    # from the last one of IPv6.
    function print_files(    turn, i, is_other) {
        for (turn = -1; turn < 2; turn++) for (i = 1; i <= lines; i++) {
            is_other = is_moved[i] && !is_wanted[i] && option[i] == "address"
            if ((means[i] ~ /:/ ? -is_other : is_other) - comes_first[i] != turn) continue
            line[i] = with_new_addresses(line[i])
            print path[i] ":" line[i]
            if (is_now[path[i], ++length_then[path[i]]] != line[i]) is_new[path[i]]
        }
        for (file in length_then)
            if (!(file in is_new) && length_then[file] == length_now[file]) print file " as it is"
    }

    function add(place, text) {
        line[++lines] = text
        path[lines] = place
        option[lines] = sets
        means[lines] = says
    }
'
