# --- Only with ifupdown: /etc/network/interfaces as it is to be

# new_network whole|moves|addresses [everywhere]: prints the new file; or which interface gives its address to which, as
# "eth0:vmbr0"; or which address gives way to which, as OLD=NEW. Routes and the like go with the address; what is of the
# link stays, in a stanza at the end. "everywhere": as if all that the file takes in stood there.
new_network() {
    if [ -n "${2:-}" ]; then
        interfaces_now=$(network_text | awk 1 && printf x)
    else
        interfaces_now=$(awk 1 /etc/network/interfaces 2>/dev/null && printf x)
    fi
    {
        printf '= state\n%s\n= lacks\n%s\n' "$network_state" "${network_lacks:-}"
        for part in addresses lines links; do printf '= %s\n%s' "$part" "${interfaces_now%x}"; done
        printf '= described\n%s\n' "$described_lines"
    } | awk -v mode="$1" -v is_classic="${is_classic:-}" -v own_now="${own_now:-}" "$awk_names$awk_stanzas"'
        # What goes on behind a backslash is one line.
        /\\\r?$/ && (begun != "" || $1 !~ /^#/) { begun = begun $0 "\n"; next }
        { $0 = begun $0; begun = "" }
        $1 == "=" { part = $2; if (part == "lines") find_heirs(); next }
        part == "state" { read_state(); next }
        part == "lacks" {
            lacks[$4]
            if ($3 == "del") { is_miscounted[bare($4)]; lacks[$6] }
            next
        }
        part == "described" { if (NF) describe(); next }
        $1 ~ /^(iface|auto|mapping|allow-.*|source.*|no-.*)$/ {
            stanza = $1 == "iface" ? $2 ($3 == "inet6" ? " inet6" : " inet") : ""
            sub(/\r/, "", stanza)
            nic = name(stanza)
            # An address that does not run on what is a port already stays where it is.
            if (("file-port", nic) in has_word && !(nic in wanted_by || nic in lacks)) delete heir[nic]
            to = nic in heir ? heir[nic] : nic
            gives = to != nic && stanza !~ /:/
        }
        part == "addresses" { note_addresses(); if ($1 ~ /^bridge/) note_words("file") }
        part == "lines" && gives && (sets_mtu($0) || $1 == "iface" && has_mtu_by_hook(nic)) { mtu_of[to] = mtu }
        part == "lines" && !(gives && is_of_link($0)) { take_over() }
        part == "links" && gives && ($1 == "iface" ? !is_kept[nic]++ : is_of_link($0)) {
            if (sets_mtu($0)) has_mtu[nic] = mtu
            add(nic " inet", $1 == "iface" ? "\niface " nic " inet manual" : $0)
        }
        END {
            if (mode != "whole") { print_moves(); exit }
            if (unclear != "") { printf "unclear%s", unclear; exit }
            if (!is_up["lo"]) print "auto lo\niface lo inet loopback\n"
            for (to in mtu_of) if (!has_mtu[to]) add_mtu(to, mtu_of[to])
            # What becomes a port takes frames as large as those of whom it is for.
            for (nic in above) if ((nic in lacks) && !has_mtu[nic]) {
                for (to = nic; (to in above) && !has_mtu[to];) to = above[to]
                if (has_mtu[to] > 1500) add_mtu(nic, has_mtu[to])
            }
            for (i = 1; i <= lines; i++) {
                if (i == first) for (new = i; new <= lines; new++) if (new in comes_first) {
                    print substr(line[new], 2) "\n"
                    delete line[new]
                }
                # Classic ifupdown takes no stanza without an address.
                if (!(i in line) || line[i] ~ /^\n(auto [^\n]*\n)?iface [^\n]* static$/) continue
                print (says[i] ~ / address / && !(name(of[i]) in is_stated) ? line[i] : with_new_addresses(line[i]))
            }
        }'
}

# Of new_network. line[N] is the N-th line of the new file, of[N] its stanza as "eth0 inet", says[N] what it means, in
# one spelling; at[STANZA] is where that begins.
# shellcheck disable=SC2016
awk_stanzas='
    # note_addresses(): of a line that gives some, or asks for them.
    function note_addresses(    i) {
        if (meaning($0) !~ /^ ((post-)?up ip )?address |^ iface .* (dhcp|auto) $/) return
        has_address[nic]
        for (i = 2; i <= NF; i++) note_address(bare($i))
    }

    # take_over(): a line of today, with the names that are right then.
    function take_over(    i, giver) {
        # Classic ifupdown brings up a label only after its interface.
        if (stanza == "") for (giver in heir)
            gsub("[ \t]" giver ":", " " (is_classic != "" ? heir[giver] " " : "") heir[giver] ":")
        # A bridge has no settings before it is up.
        if (to != nic && $1 == "pre-up" && /net[.\/]ipv[46].(conf|neigh)[.\/]/) sub(/pre-up/, "post-up")
        add(renamed(stanza, nic, to), /^[ \t]*#/ ? $0 : moved($0, nic, to))
        if (to != nic) is_heir[to]
        sub(/\r$/, "")
        if ($1 ~ /^a[ul]/) for (i = 2; i <= NF; i++) is_up[$i] = lines
        if ($1 == "address") address = lines
        if ($1 == "netmask" && line[address] !~ /\//) says[address] = meaning(trimmed(says[address]) "/" bits($2))
        if ($1 == "mtu") has_mtu[to] = $2 + 0
        if ($1 == "pointopoint") has_peer[renamed(stanza, nic, to)]
        if (says[lines] ~ /^ bond-master /) is_slave[nic, $2]
        if (says[lines] ~ /^ ovs-/) is_of_switch[to] = $0
    }

    # describe(): a described line is there, takes the place of one that nobody describes, or is added.
    function describe(    wish, is_command, key, old, i, fit, best, far) {
        if ($1 == "auto") { auto = is_up[$2] ? "" : $0 "\n"; return }
        if ($1 == "iface") { begin_stanza(); return }
        if ($1 == "vlan-raw-device") parent = $2
        if ($1 == "vlan-id") let_through(parent, $2)
        # A line with "# if new" comes only with a new stanza, or with the new option before it.
        if (!sub(/ # if new$/, "")) is_added = is_new
        else if (!is_added) return
        if ($1 == "mtu") has_mtu[name(stanza)] = $2 + 0
        if ($1 == "mtu" && has_mtu_by_hook(name(stanza)) && mtu != $2) refuse("mtu " mtu ", in if-up.d or rc.local")
        if ($1 == "mtu" && settle_commands(name(stanza), $2) && !(name(stanza) in lacks)) return
        if ($1 == "bridge-vids") $0 = $0 own_vlans(name(stanza))
        wish = meaning($0)
        # Of a command that is only run where another one fails that one is a test.
        sub(/^ post-up .* [|][|] /, " post-up ", wish)
        is_command = sub(/^ post-up (ip (-6 )?)?/, " ", wish)
        sub(/ dev .*/, " ", wish)
        # Of a route all but the router.
        key = is_command ? wish : " " $1 " "
        sub(/via .*/, "", key)
        for (i = 1; i <= lines; i++) {
            if (name(of[i]) != name(stanza) || !(place = index(says[i], key))) continue
            if (says[i] ~ / table / && wish !~ / table /) continue
            if ($1 ~ /(ports|slaves)$/ && loses_port(words(line[i]), name(stanza))) {
                old = i
                break
            }
            if (says[i] == wish || wish == " bridge-ports none " ||
                $1 ~ /^(post-up|address|bridge-ports|bond-slaves)$/ && covers(says[i], wish) ||
                $1 == "address" && (stanza in has_peer) && bare(trimmed(says[i])) == "address " bare($2)) {
                is_wanted[i] = 1
                if ($1 == "address" && of[i] == stanza) note_home(i)
                if (says[i] ~ /^ address / && (name(stanza) in is_heir)) speak_from(i)
                else if ($1 == "address" && (bare($2) in is_miscounted)) join_netmasks()
                return
            }
            if (is_wanted[i] || of[i] != stanza || (is_command ? wish !~ / via / : place != 1)) continue
            fit = $1 == "address" ? gives_way(value(says[i]), $2) : $1 != "gateway" || (says[i] ~ /:/) == (wish ~ /:/)
            if (fit == 1) far++
            if (fit > best) {
                best = fit
                old = i
            }
        }
        # Of several addresses in other networks nobody knows which one is on the way out.
        if ($1 == "address" && best == 1 && far > 1 && is_classic == "") old = 0
        if (!old && (wish ~ / no $/ || $1 == "bond-slaves" && are_slaves())) return
        if (name(stanza) in is_of_switch) refuse(is_of_switch[name(stanza)])
        if ($1 == "address") sub(/(dhcp|auto)[ \t\r]*$/, "static", line[at[stanza]])
        if ($1 == "address") sub(/manual[ \t\r]*$/, "static", line[note_home(old ? old : at[stanza])])
        if (!old) {
            if ($1 == "address" && !is_new) join_netmasks()
            place = is_command && (stanza in home) ? home[stanza] : at[stanza]
            if ($1 == "address" && /:/) for (i = place; of[i] == stanza; i++) if (says[i] ~ /^ address .*:/) place = i
            line[place] = line[place] "\n" $0
            is_added = 1
            return
        }
        if ($1 ~ /(ports|slaves)$/) {
            if (says[old] ~ / (all|regex|noregex) /) refuse(says[old])
            $0 = $0 further_ports(words(line[old]))
            if (NF > 2) sub(/ none/, "")
        }
        # Classic ifupdown makes a bridge by the first of its stanzas.
        for (i = at[stanza] + 1; i < old; i++) if (says[i] ~ /^ iface / && $1 == "bridge-ports") {
            line[at[stanza]] = line[at[stanza]] "\n" $0
            delete line[old]
            return
        }
        if ($1 == "address") {
            if (line[old] !~ /\//) join_netmasks()
            # Classic ifupdown has one address a stanza: one of another network stays by a command.
            if (best == 1 && (/:/ || far > 1))
                line[at[stanza]] = line[at[stanza]] "\n\tpost-up ip address replace " value(says[old]) " dev " name(stanza)
            else became[bare(value(says[old]))] = substr($2, 1, index($2 "/", "/") - 1)
        }
        line[old] = $0
        says[old] = wish
        is_wanted[old] = 1
        if ($1 != "address") return
        for (i = 1; i <= lines; i++)
            if (of[i] == stanza && says[i] ~ /^ (network|broadcast|pointopoint) /) delete line[i]
        if (name(stanza) in is_heir) speak_from(old)
    }

    # settle_commands(NIC, MTU): tells whether a command, in whichever stanza, gives it this MTU. Those that give it
    # another one would have the last word: they go, or are refused if they do more.
    function settle_commands(nic, size,    i, n, one, is_meant, is_set) {
        for (i = 1; i <= lines; i++) for (n = split(says[i], one, /&&|;/); n > 0; n--) {
            if (says[i] ~ /^ (mtu|[a-z-]*down) / || !sets_link(" " one[n]) || !sets_mtu(one[n])) continue
            # With classic ifupdown a bridge follows the MTU that its port gets afterwards.
            is_meant = name(of[i]) == nic && (one[n] ~ /[$][{]?iface/ || is_classic != "" && says[i] !~ /^ pre-up /)
            if (!is_meant && !index(one[n], meaning(nic))) continue
            if (mtu == size) is_set = 1
            else if (says[i] ~ /&&|;/ || !is_of_link(says[i])) refuse(says[i])
            else delete line[i]
        }
        return is_set
    }

    # note_home(N): where the stanza begins that has the address in this line. Described commands go there: classic
    # ifupdown runs those of an earlier stanza before the interface has it.
    function note_home(i) {
        while (i > at[stanza] && says[i] !~ /^ iface /) i--
        return home[stanza] = i
    }

    # let_through(BRIDGE, ID): a VLAN of the node itself is among those that its VLAN-aware bridge passes.
    function let_through(bridge, id,    i) {
        for (i = 1; i <= lines; i++) {
            if (of[i] != bridge " inet" || says[i] !~ /^ bridge-vids / || has_vlan(says[i], id)) continue
            sub(/[ \t\r]*$/, " " id "&", line[i])
            says[i] = says[i] id " "
        }
    }
    # own_vlans(BRIDGE): those which $0, its described VLANs, lacks.
    function own_vlans(bridge,    i, id, more) {
        for (i = 1; i <= lines; i++) if (says[i] ~ /^ iface / && index(of[i], bridge ".") == 1) {
            id = substr(name(of[i]), length(bridge) + 2)
            if (id ~ /^[0-9]+$/ && !has_vlan($0 more, id)) more = more " " id
        }
        return more
    }
    function has_vlan(vids, id,    n, word, end) {
        for (n = split(vids, word, /[ ,]+/); n > 0; n--) {
            split(word[n] "-" word[n], end, "-")
            if (id + 0 >= end[1] + 0 && id + 0 <= end[2] + 0) return 1
        }
        return 0
    }

    # refuse(LINE): nobody can tell how it would be right.
    function refuse(text) { sub(/^[ \t]+/, "", text); unclear = unclear ": " trimmed(text) }

    function add_mtu(to, size) {
        if (!((to " inet") in at)) add(to " inet", "\niface " to " inet manual")
        line[at[to " inet"]] = line[at[to " inet"]] "\n\tmtu " size
        has_mtu[to] = size
    }

    # speak_from(OWN): this address changes places with one that nobody describes: a node speaks from its first address,
    # and from its last one of IPv6.
    function speak_from(own,    other, text, i) {
        for (i = 1; i <= lines; i++) {
            if (of[i] != stanza || says[i] !~ /^ address / || is_wanted[i]) continue
            if ((says[i] ~ /:/) != (says[own] ~ /:/)) continue
            if (says[own] ~ /:/ ? i > own : i < own && !other) other = i
        }
        if (!other) return
        join_netmasks()
        line[own] = line[other]
        line[other] = "\t" trimmed(says[own])
        is_wanted[other] = 1
        is_wanted[own] = 0
        text = says[own]
        says[own] = says[other]
        says[other] = text
    }

    # join_netmasks(): puts them into the addresses. ifupdown2 takes the N-th of an interface for its N-th address, even
    # if others have theirs already (addons/address.py).
    function join_netmasks(    i) {
        for (i = 1; i <= lines; i++) if (name(of[i]) == name(stanza)) {
            if (says[i] ~ /^ netmask /) delete line[i]
            if (says[i] ~ /^ address / && line[i] !~ /\//) line[i] = "\t" trimmed(says[i])
        }
    }

    # begin_stanza(): of a described interface. One that has nothing to say of its own needs none beside that of IPv6.
    function begin_stanza() {
        stanza = $2 " " $3
        if ($4 == "manual" && !(stanza in at) && (($2 " inet6") in at)) stanza = $2 " inet6"
        is_new = is_added = !(stanza in at)
        if (is_new) add(stanza, "\n" $0)
        if (is_new && ($2 in above)) come_before(above[$2])
        if (is_new || !($2 in above)) sub(/iface[ \t]/, auto "&", line[at[stanza]])
        auto = ""
    }

    # come_before(UPPER): the new stanza does, for classic ifupdown brings up one interface after the other.
    function come_before(upper,    i) {
        i = is_up[upper]
        if (!i && ((upper " inet") in at)) i = at[upper " inet"]
        while (i > 1 && line[i - 1] ~ /^[ \t]*(#|auto[ \t])/) i--
        if (i && (!first || i < first)) first = i
        comes_first[lines]
    }

    # covers(HAVE, WISH): the one says all of the other, also by a pattern for names of ports.
    function covers(have, wish,    word, one, i) {
        if (has_all(have, wish)) return 1
        if (split(have, word, " ") != 3 || word[2] != "regex") return 0
        for (i = split(wish, one, " "); i > 1; i--) if (one[i] !~ "^" word[3]) return 0
        return 1
    }

    # are_slaves(): all NICs of this described bond name it in their own stanzas.
    function are_slaves(    i) {
        for (i = 2; i <= NF; i++) if (!(($i, name(stanza)) in is_slave)) return 0
        return 1
    }

    # sets_mtu(LINE): it is in mtu then. A remark sets none.
    function sets_mtu(text) {
        sub(/^[ \t]*#.*/, "", text)
        mtu = match(text, /(^|[ \t])mtu[ \t]+[0-9]+/) ? substr(text, RSTART, RLENGTH) : ""
        gsub(/[^0-9]/, "", mtu)
        return mtu
    }

    # has_mtu_by_hook(NIC): a script has given it the MTU that it has, which is in mtu then.
    function has_mtu_by_hook(nic,    file) {
        file = "/sys/class/net/" nic "/mtu"
        if (nic ~ /[^A-Za-z0-9_.-]/ || (getline mtu <file) <= 0 || close(file) || mtu == 1500) return 0
        return !system("grep -r -q -s -w -E \"^[^#]*(" nic "|IFACE).* mtu " mtu "\" /etc/network/if-*.d /etc/rc.local")
    }

    function add(stanza, text) {
        line[++lines] = text
        of[lines] = stanza
        says[lines] = text ~ /^[ \t]*#/ ? "" : meaning(text)
        if (says[lines] ~ /^ iface / && !(stanza in at)) at[stanza] = lines
    }

    # words(LINE): as they are written, for names may have capitals and underscores.
    function words(text) { gsub(/[\r\\]/, " ", text); return text }
    function name(stanza) { sub(/[ :].*/, "", stanza); return stanza }
    function value(text) { sub(/^ [^ ]* /, "", text); return trimmed(text) }
    function trimmed(text) { gsub(/^ | $/, "", text); return text }

    # meaning(LINE): in one spelling, with a blank at both ends.
    function meaning(line) {
        line = " " tolower(line) " "
        gsub(/[ \t\r\n\\>"\047]+/, " ", line)
        gsub(/_/, "-", line)
        gsub(/\/(32|128) /, " ", line)
        gsub(/ (replace|append|change) /, " add ", line)
        gsub(/ \/(usr\/)?s?bin\//, " ", line)
        sub(/ ip (-4 )?r(oute)? /, " ip route ", line)
        sub(/ ip -f inet6 /, " ip -6 ", line)
        if (sub(/ route (-a inet6|--inet6|-6) add /, " ip -6 route add ", line)) sub(/ gw /, " via ", line)
        if (sub(/ up route add (-net |-host )?/, " up ip route add ", line) || sub(/-up route add (-net |-host )?/, "-up ip route add ", line))
            sub(/ gw /, " via ", line)
        sub(/ addr(ess)? add /, " address ", line)
        sub(/^ slaves /, " bond-slaves ", line)
        if (line ~ /^ bond-mode [0-6] /) {
            split("balance-rr active-backup balance-xor broadcast 802.3ad balance-tlb balance-alb", mode_of, " ")
            line = " bond-mode " mode_of[substr(line, 12, 1) + 1] " "
        }
        if (line !~ / (table|metric) / && sub(/^ (post-)?up ip (-6 )?route add default via /, " gateway ", line))
            sub(/ dev .*/, " ", line)
        return line
    }
'
