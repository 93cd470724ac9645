# --- Only with ifupdown: its files, the described lines in them, and all others as they are

# network_text: all that /etc/network/interfaces and the files that it takes in say; what goes on behind a backslash is
# one line.
network_text() {
    # shellcheck disable=SC2046
    cat /etc/network/interfaces $(sourced_files) 2>/dev/null | sed -e ':next' -e '/^[[:blank:]]*#/b' -e '/\\\r*$/N; s/\\\r*\n/ /; t next'
}

# sourced_files: prints patterns. "source" takes one, "source-directory" a folder (interfaces(5) of ifupdown).
sourced_files() {
    awk '
        { sub(/\r$/, "") }
        $1 ~ /^source/ {
            if ($2 !~ /^\//) $2 = "/etc/network/" $2
            print $2 ($1 == "source" ? "" : "/*")
        }' /etc/network/interfaces 2>/dev/null
}

# goes_down BRIDGE: it does in the switch. ifreload leaves alone what is as the file says, classic ifupdown does not.
goes_down() {
    if is_word "$1" "$network_bridges"; then return 0; fi
    # A rollback takes away what an earlier description had.
    if [ "$call" = rollback ] && grep -r -q -s -E -e "^[[:blank:]]*iface[[:blank:]]+$1[[:blank:]]" "$switch/old" &&
        ! grep -r -q -s -E -e "^[[:blank:]]*iface[[:blank:]]+$1[[:blank:]]" "$switch/new"; then return 0; fi
    [ -n "${is_classic:-}" ] && network_text | grep -q -w -E -e "iface[[:blank:]]+$1"
}

# guests_stay: tells whether the switch leaves them on their bridges. ifreload of Proxmox VE does, as long as the bridge
# is there (bridge-ports-condone-regex in addons/bridge.py); that of Debian does not.
guests_stay() {
    if [ -n "${is_classic:-}" ] || [ "$call" = rollback ]; then return 1; fi
    case $network_lacks in *vlan_filtering*) return 1 ;; esac
    grep -q -s -F -e 'tap|veth' /usr/share/ifupdown2/addons/bridge.py
}

# can_stay INTERFACE: tells whether an apply need not clear it. It must if it leaves a bridge or bond, or joins
# one with a label; or if a described address meets a lease or a peer (process_addresses in addons/address.py).
can_stay() {
    if [ ! -s "$switch/state" ]; then return 1; fi
    if grep -q -e "^ip address .* dev $1\$" "$switch/state"; then
        if grep -q -E -e " (valid_lft|peer) .* dev $1\$" "$switch/before"; then return 1; fi
    fi
    if grep -q -e " $1 master " "$switch/state" && ip address show dev "$1" | grep -q -e " $1:[^ ]"; then return 1; fi
    [ ! -e "/sys/class/net/$1/master" ] || grep -q -e " $1 master " "$switch/state"
}

# interfaces_of_others: prints those that are there and have a stanza, but are not described.
interfaces_of_others() {
    for named in $(network_text | awk '$1 == "iface" { print $2 }' | sort -u); do
        if [ -e "/sys/class/net/$named" ] && ! is_word "$named" "$network_interfaces"; then echo "$named"; fi
    done
}

# want_interfaces <<END: the file has these stanzas. A line with "# if new" comes only with a new stanza, or with the
# new option before it.
want_interfaces() {
    # A check changes nothing: what it has found with the requirements still is so.
    if [ "$call-$phase" != check-want ]; then
        described_lines=$(cat)
        interfaces=$(new_network whole && printf x) || interfaces=''
    fi
    [ "$phase" = want ] || elsewhere=$(stanzas_elsewhere)
    if [ -n "$elsewhere" ]; then
        # Where other files say all that is described, nothing has to be written.
        interfaces=$(cat /etc/network/interfaces && printf x)
        [ "$(new_network whole everywhere)" = "$(network_text | awk 1)" ] ||
            [ "$phase" != need ] || need_failed {{ fault("net.elsewhere", lines=v("$elsewhere")) }} {{ m("net.elsewhere_do") }}
    fi
    case $interfaces in
        unclear:*)
            [ "$phase" = want ] || need_failed {{ fault("net.unclear", lines=v("${interfaces%x}")) }} {{ m("net.unclear_do") }}
            return 0
            ;;
        *' inet keep'*)
            [ "$phase" != need ] || need_failed {{ fault("net.keep_none", path="/etc/network/interfaces") }} {{ m("net.keep_none_do") }}
            ;;
    esac
    want_content /etc/network/interfaces "$interfaces" '' edited
}

# stanzas_elsewhere: prints where other files describe an interface of ours, too.
stanzas_elsewhere() {
    our_names=$(printf '%s' "$network_interfaces" | tr ' ' '|')
    # shellcheck disable=SC2046
    grep -s -E -e "^[[:blank:]]*iface[[:blank:]]+($our_names)(:[^[:blank:]]*)?[[:blank:]]" /dev/null $(sourced_files)
}

# is_made_anew BRIDGE: classic ifupdown takes away each bridge that it takes down.
is_made_anew() {
    [ -n "${is_classic:-}" ] && goes_down "$1"
}

# what_boots: prints what the files bring up, as what_runs does: addresses and ports.
what_boots() {
    network_text | awk '
        { sub(/\r$/, ""); gsub(/_/, "-", $1) }
        $1 ~ /^(auto|allow-)/ { for (i = 2; i <= NF; i++) starts[$i] }
        $1 == "iface" { name = $2; sub(/:.*/, "", name) }
        $1 == "address" { boots[name] = boots[name] "ip address add " $2 " dev " name "\n" }
        $1 == "bond-master" { boots[name] = boots[name] "ip link set " name " master " $2 "\n" }
        $1 ~ /^(bridge-ports|bond-slaves|slaves)$/ {
            for (i = 2; i <= NF; i++) if ($i !~ /^(none|regex|glob|all)$/)
                boots[name] = boots[name] "ip link set " $i " master " name "\n"
        }
        END { for (name in starts) printf "%s", boots[name] }'
}

# files_of NIC HEIR: prints commands of stanzas that call a program which we do not know with one of these names. It
# may mean the link or the address.
files_of() {
    network_text | awk "$awk_names"'
        $1 ~ /up$/ {
            for (i = split($0, one, /&&|[|][|]|;/); i > 0; i--) if (count_of_link(" " one[i]) < 0)
                if (first_word(one[i]) !~ /^(ip6?|route|ifconfig|arp|sysctl|nft|ip6?tables.*|modprobe|echo|printf|for|done|[}])$/)
                    print "a command of the interface: " one[i]
        }'
}
