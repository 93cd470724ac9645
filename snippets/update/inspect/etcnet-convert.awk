        # Input: the output of describe_network. Output: /etc/network/interfaces. A setting that cannot be converted
        # becomes a "# MANUAL:" comment.
        function report_manual(item) {
            if (!reported[item]++) manual = manual "# MANUAL: " item "\n"
        }
        function add_option(name, text) {
            options[name] = options[name] "    " text "\n"
        }
        function add_command(name, text) {
            commands[name] = commands[name] "    post-up " text "\n"
        }
        function get_link(name, key) {
            return value["link/" position[name] "/" key]
        }
        function get_setting(name, key) {
            return get_link(name, "linkinfo/info_data/" key)
        }
        function get_kind(name,    kind) {
            kind = get_link(name, "linkinfo/info_kind")
            return (kind == "" || kind == "veth") ? "nic" : kind
        }
        function get_address(name, number, key) {
            return value["address/" address_position[name] "/addr_info/" number "/" key]
        }
        function has_global_address(name,    number) {
            for (number = 0; get_address(name, number, "scope") != ""; number++) {
                if (get_address(name, number, "scope") == "global") return 1
            }
            return 0
        }
        function is_guest_port(name) {
            return name ~ /^(tap|veth|fwbr|fwln)[0-9]+i[0-9]+$/ || name ~ /^fwpr[0-9]+p[0-9]+$/
        }
        # The bridges of container engines, and tunnels without etcnet files, are set up by their own services.
        function is_host_interface(name) {
            if (name in configured) return is_up[name] || name == "lo"
            if (name ~ /^(docker|br-|lxcbr|virbr|cni|podman)/) return 0
            return get_kind(name) ~ /^(nic|bond|bridge|vlan)$/ && has_global_address(name)
        }
        function select_with_lower_devices(name,    number) {
            if (name in selected || !(name in position) || is_guest_port(name)) return
            selected[name] = 1
            if (get_kind(name) == "vlan") select_with_lower_devices(get_link(name, "link"))
            for (number = 0; number < count; number++) {
                if (get_link(names[number], "master") == name) select_with_lower_devices(names[number])
            }
        }
        function list_ports(name,    number, port, ports) {
            for (number = 0; number < count; number++) {
                port = names[number]
                if (port in selected && get_link(port, "master") == name) ports = ports " " port
            }
            return substr(ports, 2)
        }
        function convert_setting(name, key, usual, option,    found) {
            found = get_setting(name, key)
            if (found == "" || found == usual) return
            if (option == "") report_manual(name " " key " " found)
            else add_option(name, option " " found)
        }
        function convert_bond(name) {
            add_option(name, "bond-slaves " list_ports(name))
            convert_setting(name, "mode", "", "bond-mode")
            convert_setting(name, "miimon", "", "bond-miimon")
            convert_setting(name, "updelay", "0", "bond-updelay")
            convert_setting(name, "downdelay", "0", "bond-downdelay")
            convert_setting(name, "xmit_hash_policy", "layer2", "bond-xmit-hash-policy")
            convert_setting(name, "min_links", "0", "bond-min-links")
            convert_setting(name, "primary", "", "bond-primary")
            convert_setting(name, "num_peer_notif", "1", "bond-num-grat-arp")
            convert_setting(name, "ad_actor_sys_prio", "65535", "bond-ad-actor-sys-prio")
            if (get_setting(name, "ad_lacp_rate") == "fast") add_option(name, "bond-lacp-rate 1")
            # Not every version of ifupdown2 has options for these (addons/bond.py, _modinfo).
            convert_setting(name, "arp_interval", "0")
            convert_setting(name, "use_carrier", "1")
            convert_setting(name, "primary_reselect", "always")
            convert_setting(name, "fail_over_mac", "none")
            convert_setting(name, "ad_select", "stable")
            convert_setting(name, "ad_actor_system", "00:00:00:00:00:00")
            convert_setting(name, "all_slaves_active", "0")
            convert_setting(name, "packets_per_slave", "1")
        }
        # Sets vids[PORT] to the tagged VLANs of a bridge port, as ranges, and pvid[PORT] to its untagged VLAN.
        function read_port_vlans(port,    number, path, id, last, first, previous) {
            for (number = 0; (path = "vlan/" vlan_position[port] "/vlans/" number "/") "vlan" in value; number++) {
                id = value[path "vlan"] + 0
                last = (path "vlanEnd" in value) ? value[path "vlanEnd"] + 0 : id
                if (value[path "flags/0"] == "PVID" && value[path "flags/1"] == "Egress Untagged") {
                    pvid[port] = id
                    continue
                }
                if (value[path "flags/0"] != "") report_manual(port " VLAN " id " " value[path "flags/0"])
                if (first && id > previous + 1) vids[port] = vids[port] format_range(first, previous)
                if (!first || id > previous + 1) first = id
                previous = last
            }
            if (first) vids[port] = vids[port] format_range(first, previous)
        }
        function format_range(first, last) {
            return " " first (last > first ? "-" last : "")
        }
        function convert_bridge_vlans(name,    ports, total, number, port, common) {
            add_option(name, "bridge-vlan-aware yes")
            convert_setting(name, "vlan_protocol", "802.1Q", "bridge-vlan-protocol")
            read_port_vlans(name)
            if (pvid[name] != 1) report_manual(name " untagged VLAN " (pvid[name] ? pvid[name] : "none"))
            total = split(list_ports(name), ports, " ")
            for (number = 1; number <= total; number++) {
                read_port_vlans(ports[number])
                if (common == "") common = vids[ports[number]]
            }
            if (common != "") add_option(name, "bridge-vids" common)
            for (number = 1; number <= total; number++) {
                port = ports[number]
                if (!pvid[port]) {
                    report_manual(port " untagged VLAN none")
                } else if (vids[port] == "" && (common != "" || pvid[port] != 1)) {
                    add_option(port, "bridge-access " pvid[port])
                } else if (pvid[port] != 1) {
                    add_option(port, "bridge-pvid " pvid[port])
                }
                if (vids[port] != "" && vids[port] != common) add_option(port, "bridge-vids" vids[port])
            }
        }
        function convert_bridge(name,    ports) {
            ports = list_ports(name)
            add_option(name, "bridge-ports " (ports == "" ? "none" : ports))
            if (get_setting(name, "stp_state") + 0) {
                add_option(name, "bridge-stp on")
                # The kernel rounds: 15 seconds may be reported as 1499.
                add_option(name, "bridge-fd " int(get_setting(name, "forward_delay") / 100 + 0.5))
                convert_setting(name, "priority", "32768", "bridge-bridgeprio")
            } else {
                add_option(name, "bridge-stp off")
                add_option(name, "bridge-fd 0")
            }
            convert_setting(name, "mcast_snooping", "1", "bridge-mcsnoop")
            convert_setting(name, "mcast_querier", "0", "bridge-mcquerier")
            if (get_setting(name, "ageing_time") == "0") add_option(name, "bridge-ageing 0")
            if (get_setting(name, "vlan_filtering") + 0) convert_bridge_vlans(name)
        }
        function convert_link(name,    kind, mtu, lower) {
            kind = get_kind(name)
            if (kind == "bridge") {
                convert_bridge(name)
            } else if (kind == "bond") {
                convert_bond(name)
            } else if (kind == "vlan") {
                lower = get_link(name, "link")
                add_option(name, "vlan-raw-device " lower)
                add_option(name, "vlan-id " get_setting(name, "id"))
                convert_setting(name, "protocol", "802.1Q", "vlan-protocol")
            } else if (kind == "dummy") {
                add_option(name, "link-type dummy")
            } else if (kind != "nic") {
                report_manual(name " is an interface of type " kind)
            }
            mtu = get_link(name, "mtu")
            # A VLAN without an MTU takes that of its parent.
            if (name != "lo" && (mtu != 1500 || (lower != "" && get_link(lower, "mtu") != 1500))) {
                add_option(name, "mtu " mtu)
            }
            # A DHCP server knows the node by this address, and ifupdown2 may choose that of another port.
            if (name in has_own_mac || (name in uses_dhcp && kind != "nic")) {
                add_option(name, "hwaddress " get_link(name, "address"))
            }
        }
        # Proxmox VE keeps only one address for each family when it rewrites the file (PVE::INotify), so commands add
        # the others.
        function convert_addresses(name,    number, family, address, peer) {
            for (number = 0; (family = get_address(name, number, "family")) != ""; number++) {
                address = get_address(name, number, "local")
                peer = get_address(name, number, "address")
                is_running[address] = 1
                if (address == own_address) own_interface = name
                if (address ~ /^(127[.]0[.]0[.]1|::1|fe80:.*)$/) continue
                address = address (peer == "" ? "" : " peer " peer) "/" get_address(name, number, "prefixlen")
                if (family == "inet" && (name in uses_dhcp || get_address(name, number, "dynamic") == "true")) {
                    uses_dhcp[name] = 1
                } else if (get_address(name, number, "dynamic") == "true") {
                    report_manual(name " gets IPv6 addresses automatically")
                } else if ((name, family) in first_address || name == "lo" || peer != "") {
                    add_command(name, "ip address replace " address " dev " name)
                } else {
                    first_address[name, family] = address
                }
            }
        }
        function get_word_after(key, text) {
            if (!match(text, " " key " [^ ]+")) return ""
            return substr(text, RSTART + length(key) + 2, RLENGTH - length(key) - 2)
        }
        function remove_default_metric(route) {
            route = route " "
            sub(/ metric 1024 /, " ", route)
            return route
        }
        function convert_route(family, route,    name, protocol, words, ip, key) {
            gsub(/[ \t\\]+/, " ", route)
            split(route, words, " ")
            key = words[1] ~ /^(blackhole|unreachable|prohibit|throw|local)$/ ? words[2] : words[1]
            is_running[key] = 1
            name = get_word_after("dev", route)
            protocol = get_word_after("proto", route)
            # The kernel, a DHCP client or a routing daemon creates these again.
            if (protocol !~ /^(boot|static|)$/ || words[1] ~ /^(multicast|broadcast|anycast)$/) return
            if (name != "" && !(name in selected)) return
            if (name in uses_dhcp && family == "inet" && route ~ /^default/ && route !~ / table /) return
            gsub(/ (linkdown|dead|pref medium|proto static|error -[0-9]+)/, "", route)
            if (family == "inet6") route = remove_default_metric(route)
            sub(/ +$/, "", route)
            ip = family == "inet" ? "ip route " : "ip -6 route "
            if (route ~ / nexthop /) {
                report_manual(ip route)
                return
            }
            if (name == "") name = own_interface
            key = family " " key " " get_word_after("table", route) " " get_word_after("metric", route)
            if (route_count[key]++) {
                add_command(name, ip "append " route " || true")
            } else if (route ~ /^default via [^ ]+ dev [^ ]+( onlink)?$/ && (name, family) in first_address) {
                gateway[name, family] = words[3]
            } else {
                add_command(name, ip "replace " route)
            }
        }
        function convert_rule(family, rule,    priority) {
            gsub(/[ \t]+/, " ", rule)
            gsub(/ \[detached\]| $/, "", rule)
            if (rule ~ /^(0: from all lookup local|32766: from all lookup main|32767: from all lookup default)$/) return
            priority = rule + 0
            sub(/^[0-9]+: /, "", rule)
            # ifreload runs the commands again, and the kernel refuses a duplicate rule.
            rule = "rule add " rule " priority " priority " || true"
            add_command(own_interface, (family == "inet" ? "ip " : "ip -6 ") rule)
        }
        function print_family(name, family) {
            if ((name, family) in first_address) print "    address " first_address[name, family]
            if ((name, family) in gateway) print "    gateway " gateway[name, family]
        }
        function print_stanza(name,    method) {
            method = ((name, "inet") in first_address) ? "static" : "manual"
            if (name in uses_dhcp) method = "dhcp"
            print (name == "lo" ? "" : "\n") "auto " name
            print "iface " name " inet " (name == "lo" ? "loopback" : method)
            print_family(name, "inet")
            printf "%s%s%s", options[name], resolver[name], commands[name]
            if ((name, "inet6") in first_address) {
                print "\niface " name " inet6 static"
                print_family(name, "inet6")
            }
        }

        {
            rest = $0
            sub(/^[^ ]+ +/, "", rest)
        }
        $1 ~ /^(link|address|vlan)\// { value[$1] = rest }
        $1 ~ /^(link|address|vlan)\/[0-9]+\/ifname$/ { split($1, path_parts, "/") }
        $1 ~ /^link\/[0-9]+\/ifname$/ {
            names[count++] = $2
            position[$2] = path_parts[2]
        }
        $1 ~ /^link\/[0-9]+\/flags\// && $2 == "UP" { is_up[names[count - 1]] = 1 }
        $1 ~ /^address\/[0-9]+\/ifname$/ { address_position[$2] = path_parts[2] }
        $1 ~ /^vlan\/[0-9]+\/ifname$/ { vlan_position[$2] = path_parts[2] }
        $1 == "route" || $1 == "rule" { routing[routing_count++] = $0 }
        $1 == "configured" { configured[$2] = 1 }
        $1 == "dhcp" { uses_dhcp[$2] = 1 }
        $1 == "mac" { has_own_mac[$2] = 1 }
        $1 == "resolver" { resolver[$2] = resolver[$2] "    " substr(rest, length($2) + 2) "\n" }
        $1 == "expected" { expected[expected_count++] = rest }
        $1 == "manual" { report_manual(rest) }
        END {
            if (!count) exit 1
            own_interface = "lo"
            configured["lo"] = 1
            for (i = 0; i < count; i++) if (is_host_interface(names[i])) select_with_lower_devices(names[i])
            for (i = 0; i < count; i++) if (names[i] in selected) convert_addresses(names[i])
            for (i = 0; i < count; i++) if (names[i] in selected) convert_link(names[i])
            # A route through a gateway may need a route to that gateway, so those without one come first.
            for (pass = 0; pass < 2; pass++) {
                for (i = 0; i < routing_count; i++) {
                    $0 = routing[i]
                    if (($0 ~ / via /) != pass) continue
                    if ($1 == "route") convert_route($2, substr($0, length($2) + 8))
                    else convert_rule($2, substr($0, length($2) + 7))
                }
            }
            for (i = 0; i < expected_count; i++) {
                split(expected[i], entry, " ")
                if (!(entry[2] in is_running)) report_manual(entry[1] " has " entry[2] ", which is not active")
            }
            for (i = 0; i < count; i++) if (names[i] in selected) print_stanza(names[i])
            if (manual != "") printf "\n%s", manual
        }
