#!/bin/sh
# Prints this node's configuration for "pvegen import". Run it as root on the node:
#
#   sh probe.sh >NODE.facts
#
# The script changes nothing. Its output is plain text that you can review before you pass
# it on. It has the values of options only if they are known to be harmless (see $harmless_options
# below), and "<hidden>" for all others. Names count as harmless, and so do comments without a
# recognizable password. The notes of the node and of the datacenter are hidden unless pvegen has set them.

# fact WORD...: prints one fact. Control characters are removed, because a file may contain anything.
fact() {
    printf '%s\n' "$*" | tr -d '\000-\010\013-\037\177'
}

# read_line FILE: prints its first line, or an empty line if it cannot be read.
read_line() {
    line=''
    [ ! -r "$1" ] || IFS= read -r line <"$1" 2>/dev/null
    printf '%s\n' "$line"
}

# print_system: prints the user, host name, operating system, Proxmox VE version and time zone.
print_system() {
    fact user "$(id -u)"
    fact node "$(uname -n)"
    for file in /etc/altlinux-release /etc/debian_version; do
        [ ! -r "$file" ] || fact release "$file" "$(read_line "$file")"
    done
    version=$(run_query pveversion)
    version=${version#pve-manager/}
    fact pve "${version%%/*}"
    # Some zones have several names. /etc/timezone gives the intended one if it agrees with /etc/localtime.
    zone=$(read_line /etc/timezone)
    if [ -z "$zone" ] || [ "$(readlink -f "/usr/share/zoneinfo/$zone")" != "$(readlink -f /etc/localtime)" ]; then
        zone=$(readlink /etc/localtime)
        case $zone in */zoneinfo/*) ;; *) zone=$(readlink -f /etc/localtime) ;; esac
    fi
    fact timezone "${zone#*/zoneinfo/}"
}

# print_interfaces: prints the kind and attributes of each interface, except those that exist only for guests.
print_interfaces() {
    for link_path in /sys/class/net/*; do
        link_name=${link_path##*/} master=''
        [ ! -e "$link_path/master" ] || master=$(basename "$(readlink -f "$link_path/master")")
        case $link_name in lo | tap* | veth* | fwbr* | fwln* | fwpr* | bonding_masters) continue ;; *) ;; esac
        if is_guest_vlan_bridge "$link_name" || is_guest_vlan_bridge "$master"; then continue; fi
        kind=other
        if [ -d "$link_path/bridge" ]; then
            kind=bridge
        elif [ -d "$link_path/bonding" ]; then
            kind=bond
        elif [ -r "/proc/net/vlan/$link_name" ]; then
            kind=vlan
        elif [ -d "$link_path/wireless" ] || [ -e "$link_path/phy80211" ]; then
            kind=wireless
        elif [ -e "$link_path/device" ]; then
            kind=nic
        elif [ "$(read_line "$link_path/type")" = 1 ] && [ ! -e "$link_path/tun_flags" ] && ! grep -q '^DEVTYPE=' "$link_path/uevent"; then
            # In a container, a NIC has no device behind it.
            kind=nic
        fi
        fact link "$link_name" kind "$kind"
        fact link "$link_name" mtu "$(read_line "$link_path/mtu")"
        mac=$(read_line "$link_path/address")
        [ ! -r "$link_path/bonding_slave/perm_hwaddr" ] || mac=$(read_line "$link_path/bonding_slave/perm_hwaddr")
        [ "$kind" != nic ] || fact link "$link_name" mac "$mac"
        [ ! -e "$link_path/device/driver" ] || fact link "$link_name" driver "$(basename "$(readlink -f "$link_path/device/driver")")"
        [ "$kind" != nic ] || fact link "$link_name" carrier "$(read_line "$link_path/carrier")"
        [ -z "$master" ] || fact link "$link_name" master "$master"
        case $kind in bridge | bond | vlan) "print_$kind" "$link_name" "$link_path" ;; *) ;; esac
    done
}

# is_guest_vlan_bridge NAME: returns whether this is a bridge such as vmbr0v10, which Proxmox VE creates for tagged guests
# on a bridge that is not VLAN-aware (activate_bridge_vlan in PVE::Network). One with an address belongs to the node.
is_guest_vlan_bridge() {
    case $1 in vmbr*v[0-9]*) [ -z "$(ip -o address show dev "$1" scope global 2>/dev/null)" ] ;; *) return 1 ;; esac
}

# print_bridge NAME PATH: prints the attributes of a bridge.
print_bridge() {
    fact link "$1" stp "$(read_line "$2/bridge/stp_state")"
    fact link "$1" vlan-aware "$(read_line "$2/bridge/vlan_filtering")"
}

# print_bond NAME PATH: prints the attributes of a bond.
print_bond() {
    fact link "$1" mode "$(read_line "$2/bonding/mode")"
    fact link "$1" miimon "$(read_line "$2/bonding/miimon")"
    fact link "$1" hash-policy "$(read_line "$2/bonding/xmit_hash_policy")"
    fact link "$1" nics "$(read_line "$2/bonding/slaves")"
    fact link "$1" primary "$(read_line "$2/bonding/primary")"
}

# print_vlan NAME: prints the attributes of a VLAN.
print_vlan() {
    awk -v name="$1" '
        $2 == "VID:" { print "link", name, "id", $3 }
        $1 == "Device:" { print "link", name, "parent", $2 }' "/proc/net/vlan/$1"
}

# print_running_network: prints the addresses, and the routes that are not managed automatically.
print_running_network() {
    ip -o addr show | awk '
        ($3 == "inet" || $3 == "inet6") && $2 != "lo" && $4 !~ /^fe80:/ {
            print "address", $2, $4, (/ dynamic/ ? "dynamic" : "static")
        }
        # A routed mesh has its addresses on lo. They come last, because another interface may have one with its subnet.
        $2 == "lo" && / scope global / { on_loopback = on_loopback "address lo " $4 " static\n" }
        END { printf "%s", on_loopback }'
    for family in 4 6; do
        ip "-$family" route show 2>/dev/null | awk '
            # Skip the routes of routing daemons and router advertisements. Of DHCP and the kernel, keep the default route.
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

# print_network_files: prints what the network files configure, as read by the same parsers that node scripts use.
print_network_files() {
    # Older probes printed no configured addresses and routes. This fact tells the importer that they are here.
    fact tells addresses
    [ ! -f /etc/network/interfaces ] || print_ifupdown_files /etc/network/interfaces
    [ ! -d /etc/net/ifaces ] || print_etcnet_files /etc/net/ifaces
}

# print_ifupdown_files FILE: prints the facts in this file and in those that it includes, up to five levels deep.
print_ifupdown_files() {
    classic=yes
    if command -v ifreload >/dev/null; then classic=''; fi
    patterns=$1
    for _ in 1 2 3 4 5; do
        sources=''
        for file in $patterns; do
            [ -f "$file" ] || continue
            [ "$file" = "$1" ] || set -- "$@" "$file"
            sources="$sources $(awk -v Query=sources -v Classic="$classic" "$awk_common$awk_model$awk_queries" "$file")"
        done
        patterns=$sources
    done
    ROUTES=$(ip -4 route show 2>/dev/null) awk -v MainFile="$1" -v Classic="$classic" \
        "$awk_common$awk_model$awk_probe$awk_ifupdown" "$@"
}

# print_etcnet_files DIRECTORY: prints the facts in etcnet's files.
print_etcnet_files() {
    (cd "$1" && printf '%s:\n' */* && grep -a -s -H -e '' -- */* */options*.d/*) |
        ROUTES=$(ip -4 route show 2>/dev/null) awk "$awk_common$awk_probe$awk_etcnet"
}

# print_resolver: prints the DNS settings in /etc/resolv.conf, which may differ from those in the network files.
# Unless a program generates that file, it also sends a DNS query to each of its servers.
print_resolver() {
    name_servers=$(awk '$1 == "nameserver" { printf "%s ", $2 }' /etc/resolv.conf 2>/dev/null)
    fact name-servers "$name_servers"
    fact search-domains "$(sed -n -E 's/^(search|domain)[[:blank:]]+//p' /etc/resolv.conf 2>/dev/null | tail -n 1)"
    [ -z "$(print_resolver_generator)" ] || return 0
    fact resolver static
    for name_server in $name_servers; do
        does_nameserver_respond "$name_server" || fact silent-name-server "$name_server"
    done
}

# print_names: prints the entries of /etc/hosts, the domain, and the address that the node name resolves to.
print_names() {
    print_hosts_file /etc/hosts
    fact on-loopback "$(sed 's/#.*//' /etc/hosts | awk '$1 ~ /^(127\.|::1$)/ { $1 = ""; printf "%s", $0 }')"
    fact domain "$(hostname -d 2>/dev/null)"
    # pmxcfs needs this to be one of the node's own addresses.
    fact known-as "$(getent ahosts "$(uname -n)" | awk 'NR == 1 { print $1 }')"
}

# print_hosts_file FILE: prints each address with its names, except loopback, link-local and multicast addresses.
print_hosts_file() {
    tr -d '\r' <"$1" | sed 's/#.*//' | awk 'NF > 1 && $1 !~ /^(127\.|::1|f[ef]0)/ { $1 = $1; print "host", $0 }'
}

# print_managed_blocks: prints the settings that earlier node scripts wrote between their marker lines.
print_managed_blocks() {
    # The description of a standalone node has a cluster name too.
    fact described-as "$(sed -n 's/^# BEGIN pvegen \([A-Za-z0-9-]*\).*/\1/p' /etc/hosts | head -n 1)"
    awk '/^# BEGIN pvegen .*: names$/, /^# END pvegen / { if (sub(/\t/, " ")) print "extra-host", $0 }' /etc/hosts
    for file in /etc/chrony.conf /etc/chrony/chrony.conf /etc/ntpd.conf /etc/ntp.conf /etc/ntpsec/ntp.conf \
        /etc/openntpd/ntpd.conf /etc/systemd/timesyncd.conf; do
        [ ! -r "$file" ] || awk '
            /^# END pvegen / { inside = 0 }
            inside && ($1 == "server" || $1 == "servers") { print "time-server", $2 }
            inside && sub(/^NTP=/, "") { for (i = 1; i <= NF; i++) print "time-server", $i }
            /^#pvegen-disabled / && !disabled++ { print "other-time-servers disabled" }
            /^# BEGIN pvegen .*: time servers$/ { inside = 1 }' "$file"
    done
    grep -q -s '^# BEGIN pvegen .*: keys$' /root/.ssh/known_hosts || return 0
    # The earlier description listed the public keys of the nodes, so the imported one must list them too.
    fact trust keys
    [ ! -r /root/.ssh/id_rsa.pub ] || fact user-key "$(cut -d ' ' -f 1,2 /root/.ssh/id_rsa.pub)"
    for file in /etc/ssh/ssh_host_*_key.pub /etc/openssh/ssh_host_*_key.pub; do
        [ ! -r "$file" ] || fact host-key "$(cut -d ' ' -f 1,2 "$file")"
    done
}

# print_manual_time_servers: prints the time servers outside the blocks of node scripts, each with its file. It omits
# the distributions' pools, and the servers that DHCP has put below /run.
print_manual_time_servers() {
    {
        list_chrony_directives | awk '$3 == "site" && $1 !~ /^\/run\// && $4 ~ /^(server|pool|peer)$/ { print $5, $1 }'
        for file in /etc/ntpd.conf /etc/ntp.conf /etc/ntpsec/ntp.conf /etc/openntpd/ntpd.conf \
            /etc/systemd/timesyncd.conf /etc/systemd/timesyncd.conf.d/*.conf; do
            [ ! -r "$file" ] || awk '
                /^# BEGIN pvegen /, /^# END pvegen / { next }
                $1 ~ /^(servers?|pool|peer)$/ { print $2, FILENAME }
                sub(/^[ \t]*NTP[ \t]*=/, "") { for (i = 1; i <= NF; i++) print $i, FILENAME }' "$file"
        done
    } | awk 'NF == 2 && $1 !~ /^(([0-3][.]debian[.])?pool[.]ntp[.]org$|127[.]127[.])/ { print "manual-time-server", $0 }'
}

# print_corosync_conf: prints corosync.conf.
print_corosync_conf() {
    for file in /etc/pve/corosync.conf /etc/corosync/corosync.conf; do
        [ -r "$file" ] || continue
        print_options corosync corosync "$file" corosync.conf
        break
    done
}

# print_member_addresses: prints the address at which Proxmox VE reaches each member, as far as it knows one.
print_member_addresses() {
    read_members | awk '$1 == "node" && $5 != "-" { print "member", $2, $5 }'
}

# print_reliability: prints a fact if /etc/pve is not mounted, or may be outdated.
print_reliability() {
    if ! read_members >/dev/null; then
        fact unreliable unmounted
    elif [ -e /etc/pve/corosync.conf ] && ! has_quorum; then
        fact unreliable no-quorum
    fi
}

# print_failed_queries: prints the programs that have failed, and their messages without secrets.
print_failed_queries() {
    has_unanswered_query || forget_failed_queries
    take_failed_queries | awk {{ awk("secrets/text") }}'{ print hide_in_text($0) }' | while read -r failure_line; do
        fact failed-query "$failure_line"
    done
}

# print_cluster_objects: prints the cluster-wide configuration.
print_cluster_objects() {
    print_options storage sections /etc/pve/storage.cfg
    print_options realm sections /etc/pve/domains.cfg
    print_options job sections /etc/pve/jobs.cfg
    # Before Proxmox VE 7.1, backup jobs are cron lines.
    print_options cron cron /etc/pve/vzdump.cron jobs.cfg
    [ ! -r /etc/pve/firewall/cluster.fw ] ||
        sed -e 's/[[:blank:]]*#.*//' -e '/^$/d' -e 's/^/firewall /' /etc/pve/firewall/cluster.fw
    [ ! -r /etc/pve/local/host.fw ] ||
        sed -e 's/[[:blank:]]*#.*//' -e '/^$/d' -e 's/^/host-firewall /' /etc/pve/local/host.fw
    print_firewall_details
    print_options option datacenter /etc/pve/datacenter.cfg
    read_user_entries | sed 's/^/account /'
    print_users_without_password
    # High availability, notifications and so on.
    for file in ha/resources.cfg ha/groups.cfg ha/rules.cfg status.cfg notifications.cfg replication.cfg mapping/pci.cfg \
        mapping/usb.cfg mapping/directory.cfg sdn/controllers.cfg sdn/ipams.cfg sdn/dns.cfg sdn/zones.cfg sdn/vnets.cfg \
        sdn/subnets.cfg; do
        case $file in
            notifications.cfg) print_notifications_config | print_options "object $file" sections - "$file" ;;
            *) print_options "object $file" sections "/etc/pve/$file" ;;
        esac
    done
}

# print_firewall_details: prints the comments, and for "pvegen pull" the firewalls of all nodes.
print_firewall_details() {
    [ ! -r /etc/pve/firewall/cluster.fw ] || print_firewall_comments - /etc/pve/firewall/cluster.fw
    for node_firewall in /etc/pve/nodes/*/host.fw; do
        [ -r "$node_firewall" ] || continue
        name=$(basename "${node_firewall%/*}")
        awk -v node="$name" '{ sub(/[ \t]*#.*/, "") } NF { print "node-firewall", node, $0 }' "$node_firewall"
        print_firewall_comments "$name" "$node_firewall"
    done
}

# print_firewall_comments OWNER FILE: prints the headers, aliases and rules that have a comment, with their section.
# Proxmox VE ignores the comments on lines of their own (generic_fw_config_parser in PVE::Firewall).
print_firewall_comments() {
    awk -v owner="$1" '
        { sub(/^[ \t]+/, "") }
        match($0, /^\[[^]]*\]/) {
            section = substr($0, 1, RLENGTH)
            if (/#/) print "firewall-comment", owner, section, substr($0, index($0, "#"))
            next
        }
        /^[^#]+#/ && tolower(section) ~ /^\[(aliases|rules|group)/ { print "firewall-comment", owner, section, $0 }' "$2"
}

# print_users_without_password: prints the users of the realm pve that are not in shadow.cfg, which omits the realm from
# their names (store_password in PVE::Auth::PVE). It skips non-ASCII names, which that file encodes differently.
print_users_without_password() {
    [ -r /etc/pve/priv ] || return 0
    read_user_entries | LC_ALL=C awk -F : '
        BEGIN { while ((getline <"/etc/pve/priv/shadow.cfg") > 0) has_password[$1 "@pve"] }
        $1 == "user" && $2 ~ /^[!-~]+@pve$/ && !($2 in has_password) { print "no-password", $2 }'
}

# print_other_files: prints the names of the files that cannot be imported, with the names of their sections if the format
# is known, and the names of the node's options.
print_other_files() {
    for file in /etc/pve/*.cfg /etc/pve/sdn/*.cfg /etc/pve/virtual-guest/*.conf /etc/pve/local/config; do
        case ${file#/etc/pve/} in
            storage.cfg | domains.cfg | jobs.cfg | datacenter.cfg | user.cfg | status.cfg | notifications.cfg | replication.cfg | \
                sdn/[cidvz]*.cfg | sdn/subnets.cfg) continue ;;
            {{ section_files }})
                read_sections "$file" | awk -v file="$file" '
                    NF == 2 && $2 != "id" { names = names " " $1 }
                    END { if (names != "") print "other", file names }'
                continue
                ;;
            local/config) shown=options ;;
            *) shown='' ;;
        esac
        [ ! -r "$file" ] || awk -v file="$file" -v shown="$shown" '
            /^acme(domain[0-5])?:/ || !/^[a-z][a-z0-9_-]*: *[^ ]/ { next }
            /^(description|startall-onboot-delay|ballooning-target):|^wakeonlan:[^,]*$/ && shown == "options" { next }
            { found = 1 }
            shown == "options" { names = names " " substr($0, 1, index($0, ":") - 1) }
            END { if (found) print "other", file names }' "$file"
    done
}

# print_acme: prints the ACME accounts without their keys, the DNS plugins without their data, the CAs that a node script
# has installed, this node's ACME settings, and the names in its custom certificate unless that has expired.
print_acme() {
    for file in /etc/pve/priv/acme/*; do
        name=${file##*/}
        case $name in _deactivated_* | *[!A-Za-z0-9_-]*) continue ;; *) fact acme account "$name" ;; esac
        grep -o -E -e '"(directory|tos)" *: *"[^"]*"' -e '"mailto:[^"]*"' "$file" | tr -d '"' | sed 's/ *: */ /; s/^/ /' |
            print_options "acme account $name" words - priv/acme
        for folder in /usr/local/share/ca-certificates /etc/pki/ca-trust/source/anchors; do
            sed -n "/BEGIN CERTIFICATE/,/END CERTIFICATE/s/^/acme ca $name /p" "$folder/pvegen-acme-$name.crt" 2>/dev/null
        done
    done
    print_options 'object priv/acme/plugins.cfg' sections /etc/pve/priv/acme/plugins.cfg | grep -v -e '^[^:]* standalone: standalone$'
    grep -s -E -e '^acme(domain[0-5])?:' /etc/pve/local/config | sed 's/^/acme config /'
    openssl x509 -noout -checkend 0 -in /etc/pve/local/pveproxy-ssl.pem >/dev/null 2>&1 || return 0
    openssl x509 -noout -text -in /etc/pve/local/pveproxy-ssl.pem | grep -o -e 'DNS:[^, ]*' | sed 's/^DNS:/acme name /'
}

{{ table_functions }}

# get_stable_name DEVICE: prints a name of it in /dev/disk/by-id, if possible one with the model; otherwise DEVICE.
get_stable_name() {
    case $1 in /dev/disk/by-id/*) printf '%s\n' "$1" && return ;; *) ;; esac
    stable_name=$1 real_device=$(readlink -f "$1")
    for link in /dev/disk/by-id/*; do
        [ "$(readlink -f "$link")" = "$real_device" ] || continue
        case ${link##*/} in
            lvm-* | dm-*) ;;
            wwn-* | nvme-eui.* | nvme-nvme.*) stable_name=$link ;;
            *) stable_name=$link && break ;;
        esac
    done
    printf '%s\n' "$stable_name"
}

# print_options PREFIX SYNTAX PATH [FILE]: prints the lines of a configuration file after PREFIX, with the values of its
# harmless options only. PATH may be "-". FILE is its name in $harmless_options, by default the path below /etc/pve.
print_options() {
    [ "$3" = - ] || [ -r "$3" ] || return 0
    case $2 in sections) syntax_rules=$awk_sections ;; *) syntax_rules='' ;; esac
    HARMLESS=$harmless_options awk -v Prefix="$1" -v Syntax="$2" -v File="${4:-${3#/etc/pve/}}" \
        "$syntax_rules$awk_options" "$3"
}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
{
    awk_common={{ awk("shared/words", "shared/addresses", "network/commands", "network/interfaces/ip_commands") }}
    awk_model={{ awk("network/interfaces/model", "network/interfaces/options", "network/interfaces/parse", "network/interfaces/ports") }}
    awk_queries={{ awk("network/interfaces/queries") }}
    awk_probe={{ awk("probe/routes", "probe/guest_routing") }}
    awk_ifupdown={{ awk("probe/interfaces") }}
    awk_etcnet={{ awk("network/etcnet/model", "network/etcnet/parse", "probe/etcnet") }}
    awk_options={{ awk("shared/harmless", "probe/options") }}
    harmless_options={{ harmless_options }}
    password_patterns={{ password_patterns }}
    awk_zfs_vdevs={{ awk("disks/vdevs") }}
}

main() {
    LC_ALL=C
    PATH=/usr/sbin:/usr/bin:/sbin:/bin
    export LC_ALL PATH
    echo 'pvegen-facts 1'
    if [ -w /run ]; then watch_queries; fi
    {
        print_system
        print_interfaces
        print_running_network
        print_network_files
        print_resolver
        print_names
        print_managed_blocks
        print_manual_time_servers
        print_records
        print_corosync_conf
        print_member_addresses
        print_reliability
        print_cluster_objects
        fact reads node-firewalls # older probes printed only that of their own node
        print_other_files
        print_acme
        print_reliability # it may have changed meanwhile
        {{ table_calls }}
        print_failed_queries
        # The line count lets the importer notice that a mail program has wrapped long lines.
    } | omit_undescribed_notes | awk 'NF { print; lines++ } END { print "lines", lines }' | withhold_passwords || return
    echo end
}

main
