# --- Only with etcnet: its files, the described lines in them, and all others as they are

# What they have can be told line by line. "options" is the last: without it etcnet passes an interface over.
network_names='brctl iplink ipneigh sysctl.conf ipv4address ipv6address ipv4rule ipv6rule ipv4route ipv6route resolv.conf options'
# How an option is turned on, and off, for grep -i -E (is_yes and is_no in etcnet's functions).
is_on='=[^a-z0-9]?(y|true|on|1)' is_not_on='=[^a-z0-9]?(n|false|off|0)'

# network_files: the files of our interfaces say what is described; all else in them stays.
network_files() {
    overruling=$(files_that_overrule)
    if [ -n "$overruling" ]; then
        if [ -n "$network_lacks" ]; then
            [ "$phase" != need ] || need_failed {{ fault("net.overruled", files=v("${overruling% }")) }} {{ m("net.overruled_do") }}
        elif [ "$phase" = want ]; then
            point ok /etc/net/ifaces {{ m("net.overruled_left", files=v("${overruling% }")) }}
        fi
        return 0
    fi
    # A check changes nothing: what it has found with the requirements still is so.
    [ "$call-$phase" = check-want ] || files_text=$(new_network whole && echo whole)
    case $phase-$files_text in
        need-*:BOOTPROTO=keep*)
            need_failed {{ fault("net.keep_none", path="/etc/net/ifaces") }} {{ m("net.keep_none_do") }}
            ;;
        *whole) ;;
        *) want_content /etc/net/ifaces '' ;;
    esac
    for made in $network_interfaces; do
        [ -d "/etc/net/ifaces/$made" ] || [ -n "$stage" ] ||
            path_differs "/etc/net/ifaces/$made/" {{ m("file.create") }} '' make_directory "/etc/net/ifaces/$made"
        for made_file in $network_names; do
            # Name servers reach the resolver without a switch: want_resolver.
            if [ "$made_file" = resolv.conf ]; then on_change ''; else on_change network; fi
            case $phase-$call-$line_break$files_text in
                need-*"$line_break$made/$made_file as it is"*) ;;
                want-[cv]*"$line_break$made/$made_file as it is"*) same "/etc/net/ifaces/$made/$made_file" ;;
                *"$line_break$made/$made_file:"*)
                    want_content "/etc/net/ifaces/$made/$made_file" \
                        "$(printf '%s\n' "$files_text" | sed -n "s|^$made/$made_file:||p" && printf x)"
                    ;;
                *) [ ! -s "/etc/net/ifaces/$made/$made_file" ] || want_absent "/etc/net/ifaces/$made/$made_file" ;;
            esac
        done
    done
}

# files_that_overrule: prints what etcnet reads in place of our interfaces' files, or after them: those for this host,
# and further options that decide how one comes up (profiled_filename_is and pickup_options in its functions).
files_that_overrule() {
    for made in $network_interfaces; do
        made=/etc/net/ifaces/$made
        for other in "$made"@* "$made"/*@* "$made/selectprofile"; do
            # By hosttab this host may have any name.
            case $other in *"@$node" | *"@$node".* | */selectprofile) ;; *) [ -s /etc/net/hosttab ] || continue ;; esac
            if [ -s "$other" ]; then printf '%s ' "$other"; fi
        done
        # A hook has the last word on the MTU.
        case $network_lacks in *" ${made##*/} mtu "*) grep -l -s -e '^[^#]* mtu ' "$made/ifup-post" | tr '\n' ' ' ;; esac
        if [ ! -d "$made/options.d" ]; then continue; fi
        grep -r -l -i -E -e "^(HOST=|BOOTPROTO=.?(dhcp|ipv4ll)|DISABLED$is_on|ONBOOT$is_not_on)" \
            --exclude='*~' --exclude='*.rpm*' "$made/options.d" | tr '\n' ' '
    done
}

# described_files: prints what is described, and what our interfaces have to say because the defaults say otherwise.
described_files() {
    defaults=/etc/net/ifaces/default/options
    if grep -r -q -s -E -e "^BOOTPROTO=[\"']?(dhcp|ipv4ll)" "$defaults"*; then
        network_file | sed 's/~BOOTPROTO=static/:BOOTPROTO=static/'
    else
        network_file
    fi
    # As the package of NetworkManager has them.
    turned_off="^(DISABLED|NM_CONTROLLED)$is_on"
    if ! grep -r -q -s -i -E -e "$turned_off" "$defaults"*; then return 0; fi
    network_file | sed -n 's|/options.TYPE=| |p' | while read -r made made_type; do
        grep -r -s -h -o -i -E -e "$turned_off" "$defaults" "$defaults.d" \
            "$defaults-$made_type" "$defaults-$made_type.d" |
            sed "s|^|$made/options:|; s|=.*|=no|"
    done
}

# network_text: all that the files say now, each line behind the path of its file.
network_text() {
    grep -s -e '' /etc/net/ifaces/*/options /etc/net/ifaces/*/ipv?address /etc/net/ifaces/*/ipv?route | sed 's/:/ /'
}

# need_not_disabled: etcnet can bring up our interfaces: it reads no file with Windows line ends, for bash does that.
need_not_disabled() {
    [ "$phase" = need ] || return 0
    windows=$(cd /etc/net/ifaces && for made in default $network_interfaces; do
        for made_file in $network_names; do set -- "$@" "$made/$made_file"; done
    done && grep -l -s -e "$(printf '\r')" "$@")
    [ -z "$windows" ] || need_failed {{ fault("net.windows", files=v("$windows")) }} {{ m("net.windows_do") }}
}

# goes_down BRIDGE: etcnet takes down all that its files have or will have; docker's bridges and the like are none of
# them.
goes_down() {
    [ -e "/etc/net/ifaces/$1" ] || is_word "$1" "$network_bridges"
}

# guests_stay: tells whether the switch leaves them on their bridges. etcnet does not.
guests_stay() {
    false
}

# is_made_anew BRIDGE: etcnet takes away each bridge that it stops.
is_made_anew() {
    goes_down "$1"
}

# what_boots: prints what the files bring up, as what_runs does: addresses and ports.
what_boots() {
    network_text | awk '
        { sub(/\r$/, ""); split($1, part, "/"); name = part[5]; file = part[6]; $1 = "" }
        file ~ /address$/ && $2 !~ /^#/ { print "ip address add", $2, "dev", name }
        file == "options" { gsub(/["\047]|(^|[ \t])#.*/, "") }
        file == "options" && /^ *TYPE=(bri|bond)/ { has_ports[name] }
        file == "options" && tolower($0) ~ /^ *(disabled=(yes|true|on|1)|onboot=(no|false|off|0))/ { is_off[name] }
        file == "options" && sub(/^ *HOST=/, "") { ports[name] = $0 }
        END {
            for (name in has_ports) for (i = split(ports[name], port, " "); i > 0; i--) if (!(name in is_off))
                print "ip link set", port[i], "master", name
        }'
}

# files_of NIC HEIR: prints hooks and what they call, which need not name their interface; etcnet's firewall for each,
# where it is on; and what other interfaces have that may name them.
files_of() {
    has_firewall=$(grep -r -s -H -i -E -e "^CONFIG_FW$is_on" \
        --exclude='*~' "/etc/net/ifaces/$1"/options* "/etc/net/ifaces/$2"/options* /etc/net/ifaces/default/options*)
    if [ -d "/etc/net/ifaces/$1/fw" ]; then printf '%s\n' "$has_firewall"; fi
    grep -r -s -H -i -E -e "^CONFIG_IPV6$is_on" "/etc/net/ifaces/$1/options.d" "/etc/net/ifaces/$2/options.d"
    for owner in /etc/net/ifaces/*; do
        case ${owner##*/} in *.[!0-9]* | *~) continue ;; esac # a backup
        find "$owner" -name 'if*-p*' ! -name '*[.~]*' | while read -r hook; do
            # shellcheck disable=SC2046 # names without blanks
            grep -s -h -E -e '(ip|IP[}"]*|ip6?tables|route|nft|sysctl) |/proc/sys/' "$hook" $(called_scripts <"$hook") |
                sed "s|^|$hook:|"
        done
        if [ -n "$has_firewall" ]; then grep -r -s -H -v -e '^[[:blank:]]*$' "$owner/fw"; fi
        if is_word "${owner##*/}" "$1 $2"; then continue; fi
        grep -s -H -e '' "$owner"/ipv?route "$owner"/ipv?rule
        grep -q -s -E -e '^TYPE=.?(ppp|iptun|ipsectun)' "$owner/options" && grep -H -e '^HOST=' "$owner/options"
    done
}
