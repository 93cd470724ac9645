# --- Host names.
# $future_addresses has the node's addresses after a network change that check has reported, as ADDRESS/PREFIX. The step
# sets $further_addresses to the other described addresses of the nodes, as NAME=ADDRESS.

# want_hosts <<END: ensures that /etc/hosts maps these names to these addresses. The node must also resolve them that
# way. Input lines are "ADDRESS FQDN SHORT-NAME". They are inserted before the first entry that is not a loopback
# address.
want_hosts() {
    look_member
    host_lines=$(cat)
    if [ "$phase" = need ]; then need_hosts_file; else want_hosts_file; fi
}

# need_hosts_file: requires that /etc/hosts can get the $host_lines, and will keep them.
need_hosts_file() {
    merge_host_lines
    need_hosts_kept
    need_ipv6_name_kept
    note_removed_ipv6_entries
    want_content /etc/hosts "$hosts_text" '' edited
}

# want_hosts_file: ensures that /etc/hosts has the $host_lines, and that the names resolve.
want_hosts_file() {
    # check changes nothing, so it reuses the result of the first phase, unless apply would change addresses first.
    if [ "$call" != check ] || [ -n "$future_addresses" ]; then merge_host_lines; fi
    want_content /etc/hosts "$hosts_text" '' edited
    expect_names <<END
$host_lines
END
}

# merge_host_lines: sets $foreign_hosts, and $hosts_text to the new content of /etc/hosts, as want_content takes it.
merge_host_lines() {
    foreign_hosts=$(printf '%s\n' "$host_lines" | list_foreign_hosts)
    hosts_text=$(printf '%s\n' "$host_lines" | new_hosts && printf x) || hosts_text=''
}

# need_ipv6_name_kept: requires that a member with an IPv6 address in the cluster keeps it. The first IPv4 entry for its
# name would hide the answer of DNS, or could be preferred, and pmxcfs would take it at its next start.
need_ipv6_name_kept() {
    case " ${further_addresses:-}" in *" $node="*:*) ;; *) return 0 ;; esac
    ipv6_member_address=$(get_member_address "$node")
    case $ipv6_member_address in
        *:*) is_word "$node=$ipv6_member_address" "${further_addresses:-}" || return 0 ;;
        *) return 0 ;;
    esac
    if is_in_hosts; then return 0; fi
    need_failed --fault "names.ipv6_member|name=$node|address=$ipv6_member_address" "$node has the address $ipv6_member_address in the cluster, and an IPv4 entry in /etc/hosts could change that at the next start of pve-cluster" 'Set names = "dns" in [cluster]. The scripts then add no nodes to /etc/hosts.'
}

# is_in_hosts: returns whether /etc/hosts has an IPv4 entry for this node.
is_in_hosts() {
    grep -q -s -i -E -e "^[0-9.]+[[:blank:]]([^#]*[[:blank:]])?$node([[:space:]]|\$)" /etc/hosts
}

# note_removed_ipv6_entries: explains why $hosts_text no longer maps this node's name to an IPv6 address.
note_removed_ipv6_entries() {
    if [ "$call" = verify ] || [ -z "$hosts_text" ]; then return 0; fi
    if [ -z "$foreign_hosts" ] && allows_more_addresses "$node"; then return 0; fi
    kept_entries=$(printf '%s' "$hosts_text" | list_own_ipv6_entries)
    for removed in $(list_own_ipv6_entries <"$(existing /etc/hosts)" | grep -v -x -F -e "$kept_entries" |
        cut -d ' ' -f 1 | sort -u); do
        note "also: ""the entry that maps $node to $removed is removed from /etc/hosts: pvecm and pmxcfs use the first address that the name resolves to, and IPv6 would come first. If the node has that address, you can add the entry again once the node is in its cluster."
    done
}

# list_own_ipv6_entries <HOSTS-FILE: prints "ADDRESS NAME" for each IPv6 entry of this node, except for ::1.
list_own_ipv6_entries() {
    awk -v own="$node." '
        { sub(/[#\r].*/, "") }
        $1 ~ /:/ && $1 != "::1" {
            for (i = 2; i <= NF; i++) if (index(tolower($i) ".", tolower(own)) == 1) print $1, $i
        }'
}

# need_hosts_kept: requires that cloud-init does not regenerate /etc/hosts at each boot (its templates/hosts.*.tmpl).
need_hosts_kept() {
    if [ "$phase" = want ] || [ ! -d /etc/cloud ]; then return 0; fi
    # A removed package leaves its configuration files behind.
    if [ "$(run_query dpkg-query -W -f "\${db:Status-Status}" cloud-init)" = config-files ]; then return 0; fi
    cloud_setting=$(grep -h -s -E -e "^(# Your system has configured ')?manage_etc_hosts" \
        /etc/hosts /etc/cloud/cloud.cfg /etc/cloud/cloud.cfg.d/*.cfg | tail -n 1)
    case $cloud_setting in
        '' | *[Ff]alse* | *no | *off) ;;
        *) need --fault "names.cloud|value=$cloud_setting" "cloud-init rewrites /etc/hosts at each boot; found: $cloud_setting" \
        "cloud-init does not rewrite /etc/hosts at each boot; found: $cloud_setting" 'Disable cloud-init: touch /etc/cloud/cloud-init.disabled. Otherwise the node'\''s name resolves to a loopback address after the next boot, and pve-cluster does not start.' test -e /etc/cloud/cloud-init.disabled ;;
    esac
}

# allows_more_addresses NAME: returns whether NAME may have additional addresses. This node's name may not until it is a
# cluster member, because pvecm could pick the wrong address.
allows_more_addresses() {
    [ -z "$other_nodes" ] || [ "$1" != "$node" ] || is_member
}

# list_foreign_hosts <<END: prints "NAME=ADDRESS " for each entry of /etc/hosts that gives a node an address that cannot
# be its own. The input lines are as for want_hosts.
list_foreign_hosts() {
    awk '
        # node[NAME] is "SHORT-NAME DESCRIBED-ADDRESS", for both names of a node.
        part == "want" { if (NF) node[tolower($2)] = node[tolower($3)] = $3 " " $1; next }
        {
            sub(/[#\r].*/, "")
            for (i = 2; i <= NF; i++)
                if (tolower($i) in node && !seen[node[tolower($i)], $1]++) print node[tolower($i)], $1
        }
    ' part=want - part=have "$(existing /etc/hosts)" | while read -r entry_name entry_described entry_address; do
        if is_foreign_address "$entry_name" "$entry_described" "$entry_address"; then
            printf '%s=%s ' "$entry_name" "$entry_address"
        fi
    done
}

# is_foreign_address NAME DESCRIBED ADDRESS: returns whether ADDRESS cannot belong to the node with this name and this
# described address. A name may have further addresses in other networks, which the description need not list.
is_foreign_address() {
    case $3 in "$2" | 127.* | ::1) return 1 ;; esac
    if is_word "$1=$3" "${further_addresses:-}"; then return 1; fi
    if is_local_address "$3"; then
        [ "$1" != "$node" ]
        return
    fi
    connected_network=$(list_connected_networks "$3")
    if [ -n "$connected_network" ] && [ "$connected_network" = "$(list_connected_networks "$2")" ]; then
        return 0
    fi
    # At its next start pmxcfs takes the first answer for this node's address (lookup_node_ip in pmxcfs.c).
    [ "$1" = "$node" ] && is_local_address "$2" &&
        [ "$3" = "$(getent ahosts "$1" | awk '$1 !~ /^(127[.].*|::1)$/ && !found++ { print $1 }')" ]
}

# is_local_address ADDRESS: returns whether an interface of this node has it, or will after the reported network change.
is_local_address() {
    if [ -n "${future_addresses:-}" ]; then
        case " $future_addresses" in *" $1/"*) ;; *) return 1 ;; esac
    else
        [ -n "$(try_query ip -o address show to "$1")" ]
    fi
}

# list_connected_networks ADDRESS: prints the directly connected IPv4 networks that contain the address, now or after
# the reported network change. The output is only good for comparing two addresses.
list_connected_networks() {
    if [ -z "${future_addresses:-}" ]; then
        try_query ip -4 route show match "$1" proto kernel
        return
    fi
    printf '%s\n' "$future_addresses" | awk -v address="$1" '
        function get_network(text, bits,    part) {
            if (split(text, part, "[.]") != 4) return text
            return int((((part[1] * 256 + part[2]) * 256 + part[3]) * 256 + part[4]) / 2 ^ (32 - bits))
        }
        {
            for (i = 1; i <= NF; i++)
                if (split($i, own, "/") && get_network(own[1], own[2]) == get_network(address, own[2])) print $i
        }'
}

# new_hosts <<END: prints /etc/hosts with the input lines in our marked block, except those that the file already has
# elsewhere. The lines of $extra_hosts follow them.
new_hosts() {
    if allows_more_addresses "$node"; then single_name=''; else single_name=$node; fi
    extra=${extra_hosts:+$extra_hosts$line_break} awk -v tag="pvegen $cluster: names" \
        -v members=" $member_nodes " -v single_address_node="$single_name" -v loopback='^(127[.].*|::1)$' \
        -v foreign_entries=" ${foreign_hosts:-}" -v future_addresses="${future_addresses:-}" '
        function is_own_address(ip,    line, word) {
            if (future_addresses != "") return index(" " future_addresses, " " ip "/")
            while (("ip -o address show scope global" | getline line) > 0)
                if (split(line, word, /[ \/]+/)) present_addresses[word[4]]
            return ip in present_addresses
        }
        function may_keep_extra_address(name, ip,    is_other_ip_version) {
            if (single_address_node != "" && index(name ".", tolower(single_address_node) ".") == 1) return 0
            if (ip ~ loopback) return 0
            if (index(tolower(foreign_entries), " " short_name[described_ip[name]] "=" tolower(ip) " ")) return 0
            is_other_ip_version = (ip ~ /:/) != (described_ip[name] ~ /:/)
            return is_own_address(ip) || is_other_ip_version || (name in is_mapped_earlier)
        }
        function is_described(name, ip) { return (name in described_ip) && described_ip[name] == ip }
        function has_same_lines(text, other,    lines, i) {
            for (i = split(text, lines, "\n") - 1; i > 0; i--) if (!index("\n" other, "\n" lines[i] "\n")) return 0
            return length(text) == length(other)
        }
        part == "described" && NF {
            ip = $1; fqdn = tolower($2); short_name[ip] = tolower($3)
            block_ips[++count] = described_ip[fqdn] = described_ip[short_name[ip]] = ip
            block_line[ip] = $0 "\n"
            accepts_any_domain = $2 ~ /[.]localdomain$/
            canonical_pattern[ip] = "^ " (accepts_any_domain ? short_name[ip] "[. ]" : fqdn " ")
        }
        part == "described" { next }
        { sub(/\r$/, ""); ip = $1 }
        $0 == "# BEGIN " tag, $0 == "# END " tag {
            # A member that is no longer described keeps its entry. Only the lines of $extra_hosts have a tab.
            is_member_line = NF == 3 && !/\t/ && index(members, " " $3 " ")
            if (NF == 3 && !/\t/) present_lines = present_lines $0 "\n"
            if (is_member_line && !(tolower($3) in described_ip)) member_lines = member_lines $0 "\n"
            for (i = 2; i <= NF; i++) if (is_described(tolower($i), ip)) is_mapped_earlier[tolower($i)]
            is_unclosed = $0 != "# END " tag
            next
        }
        # An entry outside our block loses the names that must not have its address.
        NF && !/^[ \t]*#/ {
            kept_names = ""; has_lost_names = 0
            for (i = 2; i <= NF && $i !~ /^#/; i++) {
                name = tolower($i)
                if (is_described(name, ip)) is_mapped_earlier[name] = is_outside_block[ip, name] = 1
                else if ((name in described_ip) && !may_keep_extra_address(name, ip)) { has_lost_names = 1; continue }
                kept_names = kept_names " " $i
            }
            # The first line for an address determines its canonical name.
            if (!seen[ip]++ && (ip in block_line) && (tolower(kept_names) " ") ~ canonical_pattern[ip]) is_canonical[ip]
            if (kept_names == "") next
            trailing_comment = match($0, /[ \t]#.*/) ? substr($0, RSTART) : ""
            if (has_lost_names) $0 = ip kept_names trailing_comment
            if (ip !~ loopback) is_after_block = 1
        }
        { if (is_after_block) after_block = after_block $0 "\n"; else before_block = before_block $0 "\n" }
        END {
            if (is_unclosed) exit 1
            for (ip in is_canonical) if ((ip, short_name[ip]) in is_outside_block) block_line[ip] = ""
            for (i = 1; i <= count; i++) block = block block_line[block_ips[i]]
            block = block member_lines
            # The order of the nodes does not matter here.
            if (has_same_lines(block, present_lines)) block = present_lines
            block = block ENVIRON["extra"]
            if (block != "") block = "# BEGIN " tag "\n" block "# END " tag "\n"
            printf "%s", before_block block after_block
        }' part=described - part=present "$(existing /etc/hosts)"
}

# expect_names <<END: tests that each name resolves to its address, and back. Input lines are as for want_hosts.
expect_names() {
    while read -r name_address name_fqdn name_short && [ -n "$name_short" ]; do
        expect --fault "names.resolves|name=$name_short|address=$name_address" "$name_short does not resolve to $name_address, or the reverse lookup gives another name" \
        "$name_short resolves to $name_address, and back" 5 \
            "An earlier line in /etc/hosts, or DNS, may give another result. See: getent ahosts $name_short; grep $name_short /etc/hosts; grep hosts: /etc/nsswitch.conf" \
            resolves "$name_short" "$name_address" "$name_fqdn"
    done
}

# resolves NAME ADDRESS [FQDN]: returns whether NAME resolves to ADDRESS, and back. An empty ADDRESS accepts any single
# address. Other addresses are accepted only where allows_more_addresses allows them, and any domain only if none is
# described.
resolves() {
    actual=$(getent ahosts "$1" | awk '!seen[$1]++ { print $1 }')
    if name_match=$(select_described_address "$1" "$2" "$actual") && allows_more_addresses "$1"; then
        for resolved in $actual; do
            if is_foreign_address "$1" "$2" "$resolved"; then return 1; fi
        done
        actual=$name_match
    elif [ "$actual" != "${2:-$actual}" ]; then
        return 1
    fi
    # The entry for the address may start with a former name of the node.
    actual=$(getent hosts "$actual" | awk -v name="$1" '{ print (tolower($3) == tolower(name) ? name : $2) }')
    [ "$actual" = "$1" ] || is_name_of_node "$actual" "$1" "${3:-}"
}

# select_described_address NAME ADDRESS ANSWERS: prints ADDRESS if it is among the resolver's answers. If none is
# an IPv4 address, the first one counts instead, provided that it is described. Otherwise, it fails.
select_described_address() {
    if printf '%s\n' "$3" 2>/dev/null | grep -x -F -e "${2:--}"; then return 0; fi
    case $3 in *.*) return 1 ;; esac
    first_answer=${3%%"$line_break"*}
    is_word "$1=$first_answer" "${further_addresses:-}" && printf '%s\n' "$first_answer"
}

# is_name_of_node FOUND NAME FQDN: returns whether FOUND is the name or starts with the FQDN. Like the resolver, it
# ignores case. The domain "localdomain" stands for any domain.
is_name_of_node() {
    awk -v found="$1" -v name="$2" -v prefix="${3%localdomain}" 'BEGIN {
        found = tolower(found)
        exit !(found == tolower(name) || substr(found, 1, length(prefix)) == tolower(prefix))
    }'
}

# expect_name_resolves NAME FQDN: tests that the name resolves to one address, and back.
expect_name_resolves() {
    expect --fault "names.both_ways|name=$1" "$1 does not resolve to exactly one address, or the reverse lookup gives another name" \
        "$1 resolves to one address, and that address to $1" 5 "An earlier line in /etc/hosts, or DNS, may give another result. See: getent ahosts $1; grep $1 /etc/hosts; grep hosts: /etc/nsswitch.conf" resolves "$1" '' "$2"
}

# expect_own_name NAME: tests that the name resolves to an address of this node.
expect_own_name() {
    expect --fault "names.own|name=$1" "$1 does not resolve to an address of this node" \
        "$1 resolves to an address of this node" 5 "Check that the network is up as described. See: getent ahosts $1; ip addr" resolves_to_own "$1"
}

# resolves_to_own NAME: returns whether NAME resolves to an address of this node.
resolves_to_own() {
    actual=$(getent ahosts "$1" | awk 'NR == 1 { print $1 }')
    [ -n "$actual" ] && [ -n "$(ip -o address show to "$actual" scope global)" ]
}

