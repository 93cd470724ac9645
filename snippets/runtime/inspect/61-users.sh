# --- Who uses an interface or an address that gives way to another one

# left_behind OLD NEW: prints the lines that are about the old one, unless the same is there for the new one.
left_behind() {
    lines_naming "$1" "$2" | awk -v old="$1" -v new="$2" "$awk_names$awk_rules"'
        sub(/^to come:/, "") { coming[in_pairs($0)]; next }
        {
            line[NR] = $0
            # Remarks, and who only watches the link.
            if (!/^in force: | -j /) gsub(/[ \t]#.*|[ \t\/=](logger|vnstat|tcpdump|iftop)[ \t][^;&|]*/, "")
            means[NR] = /^in force: / ? spelled_out(spelled_out($0, old, new), new, old) : $0
            is_there[means[NR]]
        }
        END { for (i = 1; i <= NR; i++) if (is_lost(means[i])) print line[i] }

        function is_lost(text,    at, then) {
            at = index(text, ": ")
            if (is_of_link(substr(text, at + 1)) || is_script_of_link(substr(text, 1, at - 1))) return 0
            then = renamed(substr(text, 1, at), old, new) moved(substr(text, at + 1), old, new)
            return then != text && !(then in is_there) && !is_among(substr(then, at + 1), coming)
        }
        # is_script_of_link(FILE): it may name the NIC in a test, but does no more than call ethtool or the like.
        function is_script_of_link(file,    text, count) {
            if (!(file in found) && file ~ /^\// && (getline text <file) > 0 && text ~ /^#!/)
                while (count >= 0 && (getline text <file) > 0) {
                    sub(/(^|[ \t])#.*/, "", text)
                    if (count = count_of_link(" " text)) found[file] = count
                }
            close(file)
            return found[file] > 0
        }
        # spelled_out(RULE, NAME, OTHER): with the name for each pattern that means it and not the other, as "eth+".
        function spelled_out(rule, name, other,    start) {
            for (start = name; start != "" && index(other, start) != 1; sub(/.$/, "", start))
                gsub(" " start "[+*]", " " name, rule)
            return rule
        }'
}

# routes_cut_off OLD: prints the routes whose router only this address reaches, unless they are described anew.
routes_cut_off() {
    { printf '%s\n' "$network_state" | sed 's/^/described /' && all_that_runs; } | awk -v old="$1" "$awk_names"'
        { is_described = sub(/^described /, "") }
        $2 == "address" { is_coming[$4] = is_described }
        $2 == "address" && !is_described && bare($4) == old { if (!/\/32 /) going = $4; next }
        $2 == "address" { stays[$4] = interface() }
        is_described { if ($3 == "route") is_anew[$5]; next }
        !/ table / && is_within($7, going) && ($5 in is_anew) && !seen[$5]++ { next }
        { for (i = NF; i; i--) if ($i == "via" && is_cut($(i + 1), $(i + 3))) break }
        i { print "its router is out of reach: " $0 }
        function is_cut(router, nic,    net) {
            for (net in stays) if (is_within(router, net) && (is_coming[net] || stays[net] == nic)) return 0
            return is_within(router, going)
        }'
}

# tell_unknown OLD NEW: names what may need the old one, though no script can know: files of other programs, and what
# runs without a line in the network's files.
tell_unknown() {
    unknown=$({
        grep -r -l -s -I -E -e "^[^#;]*\<$1\>" --exclude-dir=pve --exclude-dir=net --exclude-dir=network \
            --exclude-dir=udev --exclude-dir=.git --exclude=hosts --exclude=issue /etc \
            /etc/pve/*.cfg /etc/pve/ceph.conf /etc/pve/sdn/*.cfg /etc/pve/firewall/cluster.fw \
            /etc/net/ifaces/*/*~ /etc/net/ifaces/*.[!0-9]*
        # Only the names of the node itself go to its new address.
        awk -v old="$1" -v own="^$node([.]|\$)" '
            $1 == old { for (i = 2; i <= NF && $i !~ /^#/; i++) if ($i !~ own) { print FILENAME; exit } }
        ' "$(existing /etc/hosts)"
    } | while read -r named; do grep -L -w -F -e "$2" "$named"; done | paste -s -d ' ' -)
    if [ -n "$unknown" ]; then note "also: "{{ m("net.unknown_files", old=v("$1"), new=v("$2"), files=v("$unknown")) }}; fi
    unknown=$({ network_text | sed 's/^/files /' && what_runs; } | awk -v old="$1" "$awk_names"'
        $1 == "files" { note_words("files"); next }
        { place = $2 == "address" ? $4 : $5 == "default" ? $7 : $5 }
        $2 == "link" || interface() != old || / (valid_lft|proto) / || $5 == "default" && !/ (metric|table) / { next }
        !(("files", bare(place)) in has_word) { printf "%s", ($2 == "address" ? ", address " $4 : ", route " $5) }')
    if [ -n "$unknown" ]; then note "also: "{{ m("net.by_hand", old=v("$1"), new=v("$2"), found=v("${unknown#, }")) }}; fi
}

# lines_naming OLD NEW: prints "WHERE: LINE" of what is in use or in force, and of what the next start of a service
# or of the node reads.
lines_naming() {
    commands=$(new_network whole everywhere | sed -n 's|^[[:blank:]]*\([a-z-]*up[[:blank:]]\)|/etc/network/interfaces: \1|p')
    {
        stands_on "$1" "$2"
        printf '%s\n' "$commands"
        # The rules that the file is to make for the heir are as good as in force; but of two for NAT the older counts.
        printf '%s\n' "$commands" | grep -w -F -e "$2" | grep -v -e "--to[a-z-]* $2" |
            sed -n 's/.*tables.* -[AI] /to come: -A /p; s/.* rule add /to come: /p'
        rules_in_force | sed 's/^[0-9]*:*[[:blank:]]*/in force: /'
        files_of "$1" "$2"
        # The scripts that these and the file's lines call are read, too.
        # shellcheck disable=SC2046 # names without blanks
        grep -r -s -I -H -w -F -e "$1" -e "$2" \
            --exclude='*.sample' --exclude='*.bak' --exclude='*.orig' --exclude='*~' --exclude='*.*-old' \
            $({
                printf '%s\n' "$commands"
                grep -r -s -h -e '' /etc/rc.local /etc/cron* /var/spool/cron /etc/systemd/system \
                    /etc/rc.d/rc.local /etc/network/if-*.d /etc/net/*-p* /etc/net/ifaces/*/if*-p*
            } | called_scripts) \
            /etc/rc.local /etc/rc.d/rc.local /etc/cron* /var/spool/cron /etc/systemd/system /etc/sysctl.* \
            /etc/network/if-*.d /etc/network/routes /etc/net/*-p* /etc/net/sysctl.conf "$sshd_config" "$sshd_config.d" \
            /etc/iptables* /etc/nftables* /etc/ufw /etc/ferm /etc/shorewall /etc/firewalld/zones \
            "/etc/pve/nodes/$node/host.fw" /etc/sysconfig /etc/default \
            /etc/dnsmasq.* /etc/kea /etc/ra* /etc/ndppd.conf /etc/keepalived /etc/ucarp /etc/frr /etc/quagga \
            /etc/bird* /etc/wireguard /etc/openvpn /etc/ipsec.* /etc/swanctl /etc/ppp/peers /etc/samba /etc/iscsi
    } | tr -d "\"'\r" | sed 's/:[[:blank:]]*/: /; s/ *$//' | grep -v -E -e '^[^:]*: ([#;]|//|Description=|GRUB_)' |
        awk -v old="$1" -v new="$2" -v addresses="$(ip -o address show dev "$1" scope global 2>/dev/null | wc -l)" '
            index($0, old) || index($0, new) || addresses > 0 && /^in force: .*[+*]/'
}

# called_scripts <TEXT: prints the paths of people's own scripts that stand in it, but not in its remarks.
called_scripts() {
    grep -v -e '^[[:blank:]]*#' | grep -o -E -e '/(root|opt|usr/local|etc|home|srv)/[^] ;|&<>()"]+' |
        grep -E -e '^/(root|opt|usr/local|etc/network)/|[.]sh$' | grep -v -F -e "$switch/" | sort -u
}

# stands_on NIC [HEIR]: prints what no longer works on a port of a bridge: interfaces of certain kinds, and programs
# that are bound to the NIC. Clients of DHCP are started anew with the network. VLANs do not work on a port of a bond,
# nor on a bridge that gives its address to a NIC, and its port with it. Of an address it prints who listens there.
stands_on() {
    kinds='macvlan|macvtap|ipvlan|ipvtap'
    new_upper=$(printf '%s\n' "$network_state" | sed -n "s/^ip link set $1 master //p")
    if [ -z "$new_upper" ] && [ -d "/sys/class/net/$1/bridge" ]; then new_upper=${2:-}; fi
    if [ -n "$new_upper" ] && ! is_word "$new_upper" "$network_bridges"; then kinds="$kinds|vlan"; fi
    # Described VLANs that are to stand on another interface.
    leaving=$(printf '%s\n' "$network_state" | sed -n "/ link $1 type /d; s/^ip link add \([^ ]*\) link .*/\1/p" | tr '\n' ' ')
    {
        ip -d -o link show
        ss -a -n -p -t -u -w
    } 2>/dev/null | awk -v nic="$1" -v leaving=" $leaving" -v kinds=" ($kinds) " '
        $2 ~ "@" nic ":$" && $0 ~ kinds {
            sub(/@.*/, "", $2)
            if (!index(leaving, " " $2 " ")) print "in use: " $2 " stands on " nic
        }
        / (vxlan|gre|gretap|ipip|sit) / && index($0 " ", " dev " nic " ") {
            sub(/[@:].*/, "", $2)
            print "in use: " $2 " is a tunnel over " nic
        }
        ($5 ~ "%" nic ":" || $2 == "LISTEN" && $5 ~ "^[[]?" nic "]?:") && $5 !~ /^\[?fe80:|:(68|546)$/ && !seen[$5]++ {
            program = match($0, /"[^"]*"/) ? substr($0, RSTART + 1, RLENGTH - 2) : "a program"
            print "in use: " program " is bound to " nic " (" $5 ")"
        }'
}
