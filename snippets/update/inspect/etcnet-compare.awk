        # Input: the converted network, the line "provided", and the file of the administrator. Each is reduced to a
        # set of settings, "INTERFACE OPTION VALUE". Output: one line for each difference.
        function add_setting(text) {
            if ((side, text) in has) return
            has[side, text] = 1
            settings[side, total[side]++] = text
        }
        function add_each(prefix,    number) {
            for (number = 2; number <= NF; number++) if ($number != "none") add_setting(prefix " " $number)
        }
        function add_lower_devices(    number) {
            for (number = 2; number <= NF; number++) lower[side, name] = lower[side, name] " " $number
        }
        function start_at_boot(interface,    devices, number) {
            if ((side, interface " auto") in has || interface == "none") return
            add_setting(interface " auto")
            for (number = split(lower[side, interface], devices, " "); number > 0; number--) {
                start_at_boot(devices[number])
            }
        }
        function convert_netmask(mask,    octets, number, bits) {
            if (mask !~ /[.]/) return mask
            for (number = split(mask, octets, "."); number > 0; number--) {
                for (; octets[number] > 0; octets[number] = (octets[number] * 2) % 256) bits++
            }
            return bits + 0
        }
        function finish_stanza() {
            if (bare_address != "") add_setting(name " address " bare_address "/" convert_netmask(netmask))
            bare_address = netmask = ""
        }
        # Returns the values that follow these keywords in the current command, in a fixed order.
        function pick_arguments(keywords,    wanted, count, number, text) {
            count = split(keywords, wanted, " ")
            for (number = 1; number <= count; number++) {
                if (wanted[number] in argument) text = text " " wanted[number] " " argument[wanted[number]]
            }
            return text
        }
        function read_route(destination, family) {
            if (destination ~ /^(0[.]0[.]0[.]0|::)\/0$/) destination = "default"
            if (argument["via"] ~ /:/) family = "6"
            if (argument["via"] == "") delete argument["via"]
            else if (argument["via"] !~ /^fe80:/) delete argument["dev"]
            if (argument["table"] ~ /^(main|)$/) delete argument["table"]
            if (destination ~ /^(blackhole|unreachable|prohibit|throw)$/) delete argument["dev"]
            if (destination in argument && destination ~ /^[a-z]+$/ && destination != "default") {
                destination = destination " " argument[destination]
            }
            if (destination ~ /:/) family = "6"
            add_setting("route" family " " destination pick_arguments("from via dev src table metric mtu"))
        }
        # Reads one ip command of a hook. Other commands cannot be compared.
        function read_command(command,    words, count, first, number, family, word) {
            count = split(command, words, " ")
            if (words[1] !~ /(^|\/)ip$/) return
            for (first = 2; words[first] ~ /^-/; first++) if (words[first] == "-6") family = "6"
            if (words[first + 1] !~ /^(a|ad|add|append|rep|replace)$/) return
            split("", argument)
            for (number = first + 2; number <= count; number++) {
                word = words[number] == "lookup" ? "table" : words[number]
                sub(words[number + 1] ~ /:/ ? "/128$" : "/32$", "", words[number + 1])
                argument[word] = words[number + 1] ~ /^[$][{]?IFACE/ ? name : words[number + 1]
            }
            word = words[first + 2]
            if (words[first] ~ /^a/) {
                add_setting(argument["dev"] " address " word pick_arguments("peer"))
            } else if (words[first] ~ /^ru/) {
                if (argument["from"] ~ /^(all|)$/) delete argument["from"]
                word = (words[first + 2] == "not" ? " not" : "")
                add_setting("rule" family word pick_arguments("from to fwmark iif oif tos ipproto sport dport table"))
            } else if (words[first] ~ /^r/) {
                sub(word ~ /:/ ? "/128$" : "/32$", "", word)
                read_route(word, family)
            }
        }
        function read_vids(    number, range, id) {
            gsub(/,/, " ")
            for (number = 2; number <= NF; number++) {
                if (side == "running") add_setting(name " bridge-vids " $number)
                if (split($number, range, "-") == 1) range[2] = range[1]
                for (id = range[1] + 0; id <= range[2] + 0; id++) has_vid[side, name, id] = 1
            }
        }
        function is_provided(setting,    words, range, id) {
            split(setting, words, " ")
            # A bond sets the MTU of its members.
            if (words[2] == "mtu" && words[1] in is_bond_member) return 1
            if (words[2] != "bridge-vids") return ("provided", setting) in has
            if (split(words[3], range, "-") == 1) range[2] = range[1]
            for (id = range[1] + 0; id <= range[2] + 0; id++) if (!(("provided", words[1], id) in has_vid)) return 0
            return 1
        }
        # The same value has several spellings: 802.3ad and 4, yes and on.
        function normalize(option, text,    modes) {
            split("balance-rr active-backup balance-xor broadcast 802.3ad balance-tlb balance-alb", modes, " ")
            if (option == "bond-mode" && text ~ /^[0-6]$/) return modes[text + 1]
            if (option == "hwaddress") sub(/^ether /, "", text)
            if (option ~ /^(bridge-(stp|vlan-aware|mcsnoop|mcquerier)|bond-lacp-rate)$/) {
                return text ~ /^(yes|on|1|fast)$/ ? "yes" : "no"
            }
            return option == "hwaddress" ? tolower(text) : text
        }
        function read_option(    option, text, commands, count, number) {
            option = $1
            gsub(/_/, "-", option)
            if (option == "slaves") option = "bond-slaves"
            text = $0
            sub(/^[^ ]+ ?/, "", text)
            if (option ~ /^(up|post-up)$/) {
                count = split(text, commands, /;|&&|[|][|]/)
                for (number = 1; number <= count; number++) read_command(commands[number])
            } else if (option == "address" && text !~ /\//) {
                bare_address = tolower(text)
            } else if (option == "address") {
                add_setting(name " address " tolower(text))
            } else if (option == "netmask") {
                netmask = text
            } else if (option == "gateway") {
                split("", argument)
                argument["via"] = tolower(text)
                argument["dev"] = name
                read_route("default")
            } else if (option ~ /^dns-/) {
                add_each(option)
            } else if (option ~ /^(bridge-ports|bond-slaves|vlan-raw-device)$/) {
                add_each(name " " option)
                add_lower_devices()
            } else if (option == "bridge-vids") {
                read_vids()
            } else if (option != "bridge-fd") {
                add_setting(name " " option " " normalize(option, text))
            }
        }
        function read_iface(    id, parent) {
            name = $2
            sub(/:[0-9]+$/, "", name)
            add_setting(name " iface")
            if ($4 == "dhcp") add_setting(name " " $3 " dhcp")
            if (match(name, /[.][0-9]+$/) || match(name, /^vlan[0-9]+$/)) {
                id = parent = name
                sub(/^(.*[.]|vlan)/, "", id)
                add_setting(name " vlan-id " id)
                if (sub(/[.][0-9]+$/, "", parent)) {
                    add_setting(name " vlan-raw-device " parent)
                    lower[side, name] = lower[side, name] " " parent
                }
            }
        }
        function report(kind, setting) {
            if (!(setting in reviewed)) print kind ": " setting
        }
        # Whether a setting that is only in the provided file changes an interface that is in use.
        function is_unexpected(setting,    words) {
            split(setting, words, " ")
            if (("running", setting) in has) return 0
            if (setting ~ /^route6? default via [^ ]+$/) return 1
            if (!(("running", words[1] " iface") in has) || setting ~ / (mtu 1500|bridge-vlan-aware no)$/) return 0
            return words[2] ~ /^(address|inet|mtu|bond-slaves|bridge-(ports|vlan-aware|access|pvid))$/
        }

        BEGIN { side = "running" }
        {
            sub(/\r$/, "")
            $0 = continued $0
            continued = ""
            if ($1 !~ /^#/ && sub(/\\$/, " ")) {
                continued = $0
                next
            }
            $1 = $1
        }
        side == "running" && sub(/^# MANUAL: /, "") {
            manual[manual_count++] = $0
            next
        }
        sub(/^# ?REVIEWED: /, "") {
            reviewed[$0] = 1
            next
        }
        NF == 0 || /^#/ { next }
        $1 == "provided" || $1 == "iface" { finish_stanza() }
        $1 == "provided" { side = "provided" }
        $1 == "provided" || $1 ~ /^source/ { next }
        $1 == "auto" || $1 == "allow-auto" {
            for (i = 2; i <= NF; i++) automatic[side] = automatic[side] " " $i
            next
        }
        $1 == "iface" {
            read_iface()
            next
        }
        side == "running" && $1 == "bond-slaves" { for (i = 2; i <= NF; i++) is_bond_member[$i] = 1 }
        { read_option() }
        END {
            finish_stanza()
            for (side in automatic) {
                for (i = split(automatic[side], interfaces, " "); i > 0; i--) start_at_boot(interfaces[i])
            }
            for (i = 0; i < total["running"]; i++) {
                setting = settings["running", i]
                # A port needs no stanza of its own.
                if (setting !~ / iface$/ && !is_provided(setting)) report("missing", setting)
            }
            for (i = 0; i < total["provided"]; i++) {
                setting = settings["provided", i]
                if (is_unexpected(setting)) report("not in the running network", setting)
            }
            for (i = 0; i < manual_count; i++) report("cannot be converted automatically", manual[i])
        }
