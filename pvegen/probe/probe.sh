#!/bin/sh
# Tells what this node is, for "pvegen import" on the desk. Run it as root on the node:
#
#   sh probe.sh >NODE.facts
#
# It only reads and prints: nothing is written anywhere, and no password, private key or
# token is in what it prints, which is text that you can read before you pass it on.

# fact WORD...: one line. What a file holds may have anything in it, and is no more than a line.
fact() {
    printf '%s\n' "$*" | tr -d '\000-\010\013-\037\177'
}

# content FILE: its first line, empty where it cannot be read.
content() {
    line=''
    [ ! -r "$1" ] || IFS= read -r line <"$1" 2>/dev/null
    printf '%s\n' "$line"
}

system() {
    fact user "$(id -u)"
    fact node "$(uname -n)"
    for file in /etc/altlinux-release /etc/debian_version; do
        [ ! -r "$file" ] || fact release "$file" "$(content "$file")"
    done
    version=$(pveversion 2>/dev/null)
    version=${version#pve-manager/}
    fact pve "${version%%/*}"
    fact machine-id "$(content /etc/machine-id)"
    # /usr/share/zoneinfo has some zones under several names: the file says which is meant, else the link.
    zone=$(content /etc/timezone)
    if [ -z "$zone" ] || [ "$(readlink -f "/usr/share/zoneinfo/$zone")" != "$(readlink -f /etc/localtime)" ]; then
        zone=$(readlink /etc/localtime)
        case $zone in */zoneinfo/*) ;; *) zone=$(readlink -f /etc/localtime) ;; esac
    fi
    fact timezone "${zone#*/zoneinfo/}"
}

# interfaces: each with what it is; those that PVE makes for guests come and go with them. Of a
# bridge that knows no VLANs it makes one more for each: vmbr0v10, with the port eth0.10
# (activate_bridge_vlan in PVE::Network).
interfaces() {
    for path in /sys/class/net/*; do
        name=${path##*/} master=''
        [ ! -e "$path/master" ] || master=$(basename "$(readlink -f "$path/master")")
        case $name-$master in
            lo-* | tap* | veth* | fwbr* | fwln* | fwpr* | bonding_masters-* | vmbr*v[0-9]* | *-vmbr*v[0-9]*) continue ;;
            *) ;;
        esac
        kind=other
        if [ -d "$path/bridge" ]; then
            kind=bridge
        elif [ -d "$path/bonding" ]; then
            kind=bond
        elif [ -r "/proc/net/vlan/$name" ]; then
            kind=vlan
        elif [ -d "$path/wireless" ] || [ -e "$path/phy80211" ]; then
            kind=wireless
        elif [ -e "$path/device" ]; then
            kind=nic
        elif [ "$(content "$path/type")" = 1 ] && [ ! -e "$path/tun_flags" ] && ! grep -q '^DEVTYPE=' "$path/uevent"; then
            # No device is behind it in a container.
            kind=nic
        fi
        fact link "$name" kind "$kind"
        fact link "$name" mtu "$(content "$path/mtu")"
        mac=$(content "$path/address")
        [ ! -r "$path/bonding_slave/perm_hwaddr" ] || mac=$(content "$path/bonding_slave/perm_hwaddr")
        [ "$kind" != nic ] || fact link "$name" mac "$mac"
        [ ! -e "$path/device/driver" ] || fact link "$name" driver "$(basename "$(readlink -f "$path/device/driver")")"
        [ "$kind" != nic ] || fact link "$name" carrier "$(content "$path/carrier")"
        [ -z "$master" ] || fact link "$name" master "$master"
        "of_$kind" "$name" "$path"
    done
}

of_bridge() {
    fact link "$1" stp "$(content "$2/bridge/stp_state")"
    fact link "$1" vlan-aware "$(content "$2/bridge/vlan_filtering")"
}

of_bond() {
    fact link "$1" mode "$(content "$2/bonding/mode")"
    fact link "$1" miimon "$(content "$2/bonding/miimon")"
    fact link "$1" hash-policy "$(content "$2/bonding/xmit_hash_policy")"
    fact link "$1" nics "$(content "$2/bonding/slaves")"
    fact link "$1" primary "$(content "$2/bonding/primary")"
}

of_vlan() {
    awk -v name="$1" '
        $2 == "VID:" { print "link", name, "id", $3 }
        $1 == "Device:" { print "link", name, "parent", $2 }' "/proc/net/vlan/$1"
}

of_nic() { :; }
of_wireless() { :; }
of_other() { :; }

# running: the addresses and routes that somebody set.
running() {
    ip -o addr show | awk '
        ($3 == "inet" || $3 == "inet6") && $2 != "lo" && $4 !~ /^fe80:/ {
            print "address", $2, $4, (/ dynamic/ ? "dynamic" : "static")
        }'
    for family in 4 6; do
        ip "-$family" route show 2>/dev/null | awk '
            # What a lease, an announcement or a routing daemon has brought is theirs.
            / proto / && !/ proto (static|boot|kernel|dhcp)/ || / proto (kernel|dhcp)/ && !/^default/ { next }
            /^(fe80|ff00|multicast|unreachable|blackhole|prohibit|broadcast|local)/ { next }
            {
                via = device = "-"
                metric = 0
                for (i = 2; i < NF; i++) {
                    if ($i == "via") via = $(i + 1)
                    if ($i == "dev") device = $(i + 1)
                    if ($i == "metric") metric = $(i + 1)
                }
                print "route", $1, via, device, metric
            }'
    done
}

# configured: what the network's files say, by name. Of commands and unknown options, which may have passwords in them, only
# addresses, routes and the name are told.
configured() {
    # Older ones said nothing of addresses and routes.
    fact tells addresses
    # "source" takes a pattern, "source-directory" a folder (interfaces(5) of ifupdown).
    # shellcheck disable=SC2046
    for file in /etc/network/interfaces $(awk '{ sub(/\r$/, "") } $1 ~ /^source/ {
        print ($2 ~ /^\// ? "" : "/etc/network/") $2 ($1 == "source" ? "" : "/*") }' /etc/network/interfaces 2>/dev/null); do
        [ ! -f "$file" ] || in_interfaces "$file"
    done
    for path in /etc/net/ifaces/*/; do
        # What is not to start at boot is not there again after the next one.
        [ ! -r "${path}options" ] || grep -q -i -E -e '^ONBOOT=.?(no|false|off|0)' "${path}options" || in_etcnet "$path"
    done
}

# in_interfaces FILE: the stanzas of one file of ifupdown's.
in_interfaces() {
    awk -v file="$1" '
        function say(key, value) { print "configured", name, key, value }
        # has: the address whose netmask may have stood in a line of its own.
        function has() { if (address != "") say("has", address (mask == "" || address ~ /\// ? "" : "/" mask)); address = mask = "" }
        # commanded: whether the line gives an address or a route of the main table to the interface, in the words of ip.
        function commanded(    line, word, count, i, j, via, is_told) {
            line = $0
            gsub(/["\047]/, "", line)
            count = split(line, word, " ")
            for (i = 4; i < count; i++) {
                if (word[i] !~ /^(add|replace|append|change)$/ || word[i + 1] !~ /^(default|[0-9a-fA-F.:]+(\/[0-9]+)?)$/) continue
                if (word[i - 1] ~ /^addr(ess)?$/) { say("has", word[i + 1]); is_told = 1 }
                if (word[i - 1] != "route") continue
                via = "-"
                for (j = i + 2; j <= count && via != "" && word[j] !~ /^([;&|#>]|onlink)/; j += 2) {
                    # With a table, a source or the like it is a route that no description has.
                    if (word[j] !~ /^(via|dev|metric)$/) via = ""
                    else if (word[j] == "via") via = word[j + 1]
                }
                if (via != "") { say("way", word[i + 1] "@" via); is_told = 1 }
            }
            return is_told
        }
        { sub(/\r$/, "") }
        $1 == "iface" {
            has()
            name = $2
            if ($3 == "inet" || $3 == "inet6" || $3 == "") say($3 == "inet6" ? "method6" : "method", $3 == "" ? "plain" : $4)
            if (file != "/etc/network/interfaces") say("in", file)
        }
        $1 == "address" { has(); address = $2 }
        $1 == "netmask" { mask = $2 }
        $1 == "gateway" { say("way", "default@" $2) }
        $1 ~ /^(mtu|slaves|bond[-_]slaves|bridge[-_](ports|vids)|dns-nameservers|dns-search)$/ {
            word = $1
            $1 = ""
            sub(/_/, "-", word)
            sub(/^(bond-|bridge-)?(slaves|ports)$/, "below", word)
            print "configured", name, word $0
        }
        # Of all others the name alone; a line that goes on may have anything in it.
        { goes_on = ends_open; ends_open = /\\$/ }
        $1 ~ /^(post-)?up$/ && commanded() { next }
        $1 ~ /^(iface|auto|allow-.*|source.*|mapping|rename|no-.*)$/ || goes_on || /MASQUERADE|CT --zone|proxy_arp|route add/ { next }
        $1 ~ /^(address|netmask|broadcast|network|gateway|mtu|slaves|vlan-raw-device|vlan-id|dns-.*)$/ { next }
        $1 ~ /^(bond[-_](slaves|master|mode|miimon|primary|xmit.*)|bridge[-_](ports|stp|fd|vlan[-_]aware|vids))$/ { next }
        name != "" && $1 ~ /^[a-z][a-z0-9_-]*$/ { print "configured", name, "further", $1 }
        END { has() }' "$1"
    grep -E -e '^[[:blank:]]*(iface|address|up|post-up)[[:blank:]]' "$1" | way_of_guests
}

# way_of_guests <STANZAS: which bridge masquerades its guests or routes for them. A description says so only of one that
# has all the lines for it: else apply would add the others. It tells what commands these are, and not what they say.
way_of_guests() {
    routes=$(ip -4 route show 2>/dev/null) awk '
        BEGIN {
            routes = "\n" ENVIRON["routes"]
            if (match(routes, /\ndefault [^\n]*dev [^ \n]+/)) uplink = substr(routes, RSTART, RLENGTH)
            sub(/.* /, "", uplink)
        }
        { gsub(/["\047\r]/, "") }
        $1 == "iface" { name = $2; next }
        $1 == "address" && /:/ { has_ipv6[name] = 1 }
        # With slashes a name of sysctl may have dots of its own, as that of a VLAN.
        $1 == "sysctl.conf" { if (!/\//) gsub(/[.]/, "/", $2); $0 = "echo 1 >/proc/sys/" $2 }
        !/echo 1 *>/ { sub(/\/proc\/sys\//, "") }
        /\/proc\/sys\/net\/ipv4\/ip_forward/ { forwards[name] = 1 }
        /\/proc\/sys\/net\/ipv6\/conf\/all\/forwarding/ { forwards_ipv6[name] = 1 }
        /proxy_arp/ { further[name] = "proxy_arp" }
        index($0, "/proc/sys/net/ipv4/conf/" uplink "/proxy_arp") { answers[name] = 1 }
        /CT --zone/ { has_zone[name] = 1 }
        /MASQUERADE/ {
            further[name] = "masquerading"
            for (i = 1; i + 3 < NF; i++) if ($i == "-s" && $(i + 2) == "-o" && $(i + 3) == uplink)
                if (index(routes, "\n" $(i + 1) " dev " name " ")) masquerades[name] = 1
        }
        END {
            for (name in further) {
                way = (name in masquerades) && (name in has_zone) ? "masquerade" : (name in answers) ? "routed" : ""
                if (!(name in forwards) || (name in has_ipv6) && !(name in forwards_ipv6) || name == uplink) way = ""
                print "configured", name, (way != "" ? way " yes" : "further " further[name])
            }
        }'
}

# in_etcnet FOLDER/: the files of one interface of etcnet's.
in_etcnet() {
    name=${1%/}
    name=${name##*/}
    our_hook="# Guests on $name reach the world"
    awk -v name="$name" '
        { gsub(/["\047\r]/, "") }
        sub(/^BOOTPROTO=/, "") { print "configured", name, "method", $0 }
        sub(/^HOST=/, "") { print "configured", name, "below", $0 }' "$1options"
    [ ! -r "$1iplink" ] || awk -v name="$name" '$1 == "mtu" { print "configured", name, "mtu", $2 }' "$1iplink"
    for file in "$1"*; do
        case ${file##*/} in
            ipv[46]address) awk -v name="$name" '{ sub(/\r$/, "") } /^[0-9a-fA-F]/ { print "configured", name, "net-has", $1 }' "$file" ;;
            ipv[46]route)
                awk -v name="$name" '
                    { sub(/\r$/, ""); sub(/^(add|append|replace|change) +/, "") }
                    $1 ~ /^(default|[0-9a-fA-F.:]+(\/[0-9]+)?)$/ {
                        via = "-"
                        for (i = 2; i <= NF && $i !~ /^(#|onlink)/; i += 2) {
                            if ($i !~ /^(via|dev|metric)$/) next
                            if ($i == "via") via = $(i + 1)
                        }
                        print "configured", name, "net-way", $1 "@" via
                    }' "$file"
                ;;
            options | iplink | brctl | resolv.conf | *~ | *'*') ;;
            ifup-post | sysctl.conf) grep -q -e "^$our_hook" -e 'ip_forward' "$file" || fact configured "$name" further "${file##*/}" ;;
            *) fact configured "$name" further "${file##*/}" ;;
        esac
    done
    {
        echo "iface $name"
        sed -n 's/^[0-9a-fA-F]/address &/p' "$1ipv6address"
        sed -n 's/^\(net.*\)= *1/sysctl.conf \1/p' "$1sysctl.conf"
        # A script would write its own hook over that of somebody else.
        ! grep -q -e "^$our_hook" "$1ifup-post" || cat "$1ifup-post"
    } 2>/dev/null | way_of_guests
    [ ! -r "$1resolv.conf" ] || awk -v name="$name" '
        $1 == "nameserver" { print "configured", name, "dns-nameservers", $2 }
        $1 == "search" { $1 = ""; print "configured", name, "dns-search" $0 }' "$1resolv.conf"
}

# asked: the name servers that are asked now, whatever the network's files say.
asked() {
    fact name-servers "$(awk '$1 == "nameserver" { printf "%s ", $2 }' /etc/resolv.conf 2>/dev/null)"
}

# names: what the nodes are called where all nodes look first.
names() {
    in_hosts /etc/hosts
    fact on-loopback "$(sed 's/#.*//' /etc/hosts | awk '$1 ~ /^(127\.|::1$)/ { $1 = ""; printf "%s", $0 }')"
    fact domain "$(hostname -d 2>/dev/null)"
    # pmxcfs does not start where this is none of the node's own.
    fact known-as "$(getent ahosts "$(uname -n)" | awk 'NR == 1 { print $1 }')"
}

# in_hosts FILE: the addresses of machines, each with its names.
in_hosts() {
    tr -d '\r' <"$1" | sed 's/#.*//' | awk 'NF > 1 && $1 !~ /^(127\.|::1|f[ef]0)/ { $1 = $1; print "host", $0 }'
}

# ours: what node scripts of pvegen have written between their marks, where it can be stated.
ours() {
    # A single node's scripts know it by the name of a cluster, too.
    fact described-as "$(sed -n 's/^# BEGIN pvegen \([A-Za-z0-9-]*\).*/\1/p' /etc/hosts | head -n 1)"
    for file in /etc/chrony.conf /etc/chrony/chrony.conf /etc/ntpd.conf /etc/ntp.conf /etc/ntpsec/ntp.conf \
        /etc/openntpd/ntpd.conf /etc/systemd/timesyncd.conf; do
        [ ! -r "$file" ] || awk '
            /^# END pvegen / { inside = 0 }
            inside && ($1 == "server" || $1 == "servers") { print "time-server", $2 }
            inside && sub(/^NTP=/, "") { for (i = 1; i <= NF; i++) print "time-server", $i }
            /^# BEGIN pvegen .*: time servers$/ { inside = 1 }' "$file"
    done
    grep -q -s '^# BEGIN pvegen .*: keys$' /root/.ssh/known_hosts || return 0
    # The description states the nodes' public keys: so it has to go on.
    fact trust keys
    [ ! -r /root/.ssh/id_rsa.pub ] || fact user-key "$(cut -d ' ' -f 1,2 /root/.ssh/id_rsa.pub)"
    for file in /etc/ssh/ssh_host_*_key.pub /etc/openssh/ssh_host_*_key.pub; do
        [ ! -r "$file" ] || fact host-key "$(cut -d ' ' -f 1,2 "$file")"
    done
}

# cluster: corosync's configuration; its key is in another file.
cluster() {
    for file in /etc/pve/corosync.conf /etc/corosync/corosync.conf; do
        [ -r "$file" ] || continue
        sed -e 's/^[[:blank:]]*//' -e '/^#/d' -e '/^$/d' -e 's/^/corosync /' "$file"
        break
    done
}

# things: what belongs to the whole cluster, as PVE keeps it. Passwords are in files of their own; a line that
# could be one, or a second factor, is left out.
things() {
    lines_of storage /etc/pve/storage.cfg '^[^ ]*(pass|secret|key|token)'
    lines_of realm /etc/pve/domains.cfg '^[^ ]*(pass|secret|key|token|tfa)'
    lines_of job /etc/pve/jobs.cfg '^[^ ]*(pass|secret|key|token)'
    # Before PVE 7.1 a job is a line for cron.
    [ ! -r /etc/pve/vzdump.cron ] || awk '$3 $4 $6 == "**root" && $7 ~ /vzdump$/ { $1 = $1; print "cron", $0 }' /etc/pve/vzdump.cron
    [ ! -r /etc/pve/firewall/cluster.fw ] ||
        sed -e 's/[[:blank:]]*#.*//' -e '/^$/d' -e 's/^/firewall /' /etc/pve/firewall/cluster.fw
    lines_of option /etc/pve/datacenter.cfg '^(http_proxy:.*@|u2f|webauthn)'
    # The notes on the cluster are comments there (PVE::DataCenterConfig).
    [ ! -r /etc/pve/datacenter.cfg ] || sed -n 's/^#/option description: /p' /etc/pve/datacenter.cfg
    # What stands behind the comment of a user is a second factor.
    [ ! -r /etc/pve/user.cfg ] || cut -d : -f 1-8 /etc/pve/user.cfg | sed -n 's/^[a-z]*:/account &/p'
    # High availability, notifications and the like; of some sections the name stands alone.
    for file in ha/resources.cfg ha/groups.cfg ha/rules.cfg status.cfg notifications.cfg replication.cfg mapping/pci.cfg \
        mapping/usb.cfg mapping/directory.cfg sdn/controllers.cfg sdn/ipams.cfg sdn/dns.cfg sdn/zones.cfg sdn/vnets.cfg \
        sdn/subnets.cfg; do
        [ ! -r "/etc/pve/$file" ] || awk -v file="$file" '
            /^[ \t]*(#|$)/ || /^[ \t]/ && tolower($1) ~ /pass|secret|key|token|headers/ { next }
            # Of metric servers a type alone is the name, too (parse_section_header of PVE::Status::Plugin).
            file == "status.cfg" && /^[^ \t:]+:[ \t]*$/ { $0 = $1 " " substr($1, 1, length($1) - 1) }
            /^[^ \t:]+$/ { $0 = "id: " $0 }
            { sub(/^[ \t]+/, ""); print "object", file, $0 }' "/etc/pve/$file"
    done
    # Of the rest what it is called; of a node's settings, which there are.
    for file in /etc/pve/*.cfg /etc/pve/ha/*.cfg /etc/pve/sdn/*.cfg /etc/pve/mapping/*.cfg /etc/pve/virtual-guest/*.conf \
        /etc/pve/priv/acme/plugins.cfg /etc/pve/local/config; do
        case ${file#/etc/pve/} in
            storage.cfg | domains.cfg | jobs.cfg | datacenter.cfg | user.cfg | status.cfg | notifications.cfg | replication.cfg | \
                ha/* | mapping/* | sdn/[cidvz]*.cfg | sdn/subnets.cfg) continue ;;
            *) ;;
        esac
        [ ! -r "$file" ] || awk -v file="$file" '
            /^[a-z][a-z0-9_-]*: *[^ ]/ { names = names " " (file ~ /config$/ ? substr($1, 1, length($1) - 1) : $2) }
            END { if (names != "") print "other", file names }' "$file"
    done
}

# ceph_here: Ceph's networks and pools, and what of it is on this node: services, and disks by names that last.
ceph_here() {
    [ -r /etc/pve/ceph.conf ] || return 0
    sed -n -E 's/^[[:blank:]]*(public|cluster)[ _-]network[[:blank:]]*=[[:blank:]]*/ceph \1 /p' /etc/pve/ceph.conf
    for path in /var/lib/ceph/mon/* /var/lib/ceph/mgr/*; do
        [ ! -d "$path" ] || fact ceph "$(basename "${path%/*}")" "${path##*/}"
    done
    seen=' '
    for path in /dev/disk/by-id/*; do
        disk=$(readlink -f "$path")
        case $path$seen in */dm-* | */lvm-* | */wwn-* | *-part[0-9]* | *" $disk "*) continue ;; *) ;; esac
        lsblk -n -l -o NAME,PARTLABEL "$disk" 2>/dev/null | grep -q -e 'osd--block' -e 'ceph data' || continue
        fact ceph disk "$path"
        seen="$seen$disk "
    done
    # Those that guests use; silent monitors are not waited for.
    { timeout 10 ceph -c /etc/pve/ceph.conf --connect-timeout 5 osd pool ls detail 2>/dev/null || fact ceph silent yes; } |
        sed -n -e "s/^pool [0-9]* '\([^']*\)' replicated .* application [^ ]*rbd.*/ceph pool \1/p" \
            -e "s/^pool [0-9]* '\([^']*\)' erasure .*/ceph erasure-pool \1/p" -e '/^ceph silent /p'
}

# lines_of KEY FILE LEFT-OUT: the file's lines, but for comments and those that fit.
lines_of() {
    [ ! -r "$2" ] || sed -e 's/^[[:blank:]]*//' -e '/^#/d' -e '/^$/d' "$2" | grep -v -i -E -e "$3" | sed "s/^/$1 /"
}

main() {
    LC_ALL=C
    PATH=/usr/sbin:/usr/bin:/sbin:/bin
    export LC_ALL PATH
    echo 'pvegen-facts 1'
    {
        system
        interfaces
        running
        configured
        asked
        names
        ours
        cluster
        things
        ceph_here
        # Mail programs break long lines.
    } | awk 'NF { print; lines++ } END { print "lines", lines }'
    echo end
}

main
