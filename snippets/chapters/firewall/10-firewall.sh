# ---------------------------------------------------------------------------
# The cluster's firewall. It stays on only if somebody comes in anew: 60 seconds after "enable 2" PVE turns it off.
# CHAPTER firewall {{ digest }}

# look_firewall: sets $enabled to 0 or 1, while it is on trial to the time at which that began, or to nothing.
look_firewall() {
    enabled=$(section_lines firewall/cluster.fw '[OPTIONS]' | sed -n 's/^enable: *//p')
}

# is_turned_on: tells whether it is on for good.
is_turned_on() {
    look_firewall
    [ "$enabled" = 1 ]
}

# want_line SECTION LINE WHAT COMMAND...: runs the command unless the section has the line.
want_line() {
    wanted_section=$1 wanted_line=$2 thing=$3
    shift 3
    make_so has_line "$@"
}

# has_line: tells whether $wanted_section has $wanted_line.
has_line() {
    section_lines firewall/cluster.fw "$wanted_section" | grep -q -x -F -e "$wanted_line"
}

# want_let_in NETWORK...: lets these in to ssh, the web interface and consoles. What else is there stays.
want_let_in() {
    if [ "$phase" = need ] || ! in_its_cluster ipset/management; then return 0; fi
    want_line '[IPSET management]' '[IPSET management]' ipset/management \
        pvesh create /cluster/firewall/ipset --name management
    for network in "$@"; do
        thing={{ m("firewall.let_in", network=v("$network")) }}
        make_so lets_in pvesh create /cluster/firewall/ipset/management --cidr "$network"
    done
    others=$(section_lines firewall/cluster.fw '[IPSET management]' |
        grep -v -x -F -e "$(printf '%s\n' '[IPSET management]' "$@")" | tr '\n' ' ')
    if [ "$call" = verify ] && [ -n "$others" ]; then note "also: "{{ m("firewall.others", networks=v("${others% }")) }}; fi
}

# lets_in: tells whether the IP set has $network, be it by an alias or by one of its addresses: with the same network
# twice no node could load any rules (generate_ipset_chains of PVE::Firewall, ipset restore).
lets_in() {
    {
        section_lines firewall/cluster.fw '[ALIASES]'
        section_lines firewall/cluster.fw '[IPSET management]'
    } | perl -e '
        use Socket qw(inet_pton AF_INET AF_INET6);
        sub network {
            my ($ip, $length) = split m{/}, shift;
            my $bits = unpack "B*", inet_pton($ip =~ /:/ ? AF_INET6 : AF_INET, $ip) || return "";
            return length($bits) . substr $bits, 0, $length // length $bits;
        }
        my $wanted = network(shift);
        my %alias;
        for (<STDIN>) {
            chomp;
            if (/^(\S+) (\S+)$/) { $alias{lc $1} = $2; next }
            s{^dc/}{};
            exit 0 if network($alias{lc $_} // $_) eq $wanted;
        }
        exit 1' "$network"
}

# want_ports RULE...: the group "pvegen" has them: "IN ACCEPT -source NETWORK -p PROTOCOL -dport PORTS", as PVE writes.
want_ports() {
    if [ "$phase" = need ] || ! in_its_cluster rules/pvegen; then return 0; fi
    port_rules='[group pvegen]'
    if [ "$#" = 0 ] && [ -z "$(section_lines firewall/cluster.fw "$port_rules")" ]; then return 0; fi
    want_line "$port_rules" "$port_rules" rules/pvegen pvesh create /cluster/firewall/groups --group pvegen
    for rule in "$@"; do
        port_rules=$port_rules$line_break$rule
        # shellcheck disable=SC2046 # words without blanks
        want_line '[group pvegen]' "$rule" {{ m("firewall.port", rule=v("${rule#IN ACCEPT }")) }} \
            pvesh create /cluster/firewall/groups/pvegen --type in --enable 1 \
            $(printf '%s' "${rule#IN}" | sed 's/ ACCEPT/--action ACCEPT/; s/ -p / --proto /; s/ -\([sd]\)/ --\1/g')
    done
    thing={{ m("firewall.group") }}
    make_so has_group pvesh create /cluster/firewall/rules --type group --action pvegen --enable 1
}

# has_group: tells whether the group "pvegen" is in force, be it for one interface.
has_group() {
    section_lines firewall/cluster.fw '[RULES]' | grep -q -E -e '^GROUP pvegen( |$)'
}

# want_only_ports RULE...: the same, and the group has no others.
want_only_ports() {
    want_ports "$@"
    if [ "$phase" = need ] || ! in_its_cluster rules/pvegen; then return 0; fi
    # PVE knows a rule by its number, from 0: the last one first, or the others would get new ones.
    for number in $(rules_of_pve | grep -n -v -x -F -e "$port_rules" | cut -d : -f 1 | sort -rn); do
        thing=$(rules_of_pve | sed -n "${number}p")
        wanted_section='[group pvegen]' wanted_line=$thing
        make_so {{ fault("firewall.extra_rule", rule=v("$thing")) }} \
            'is_false has_line' pvesh delete "/cluster/firewall/groups/pvegen/$((number - 1))"
    done
}

# rules_of_pve: prints those of the group that PVE counts (parse_fw_rule): it passes over what it cannot read.
rules_of_pve() {
    section_lines firewall/cluster.fw '[group pvegen]' |
        grep -x -E -e '[|]?[A-Za-z]+ [^ ]+( (-[ip]|--?(proto|source|dest|[ds]port|log|icmp-type)) [^ ]+)*'
}

# keeps_no_ceph [unless-off]: tells whether no Ceph would be stopped by turning the firewall on.
keeps_no_ceph() {
    [ ! -s /etc/pve/ceph.conf ] || ! is_to_be_tried 1 "$@"
}

# is_to_be_tried 0|1 [unless-off]: tells whether this script is to turn the firewall on; see want_firewall.
is_to_be_tried() {
    look_firewall
    [ "$makes-$1" = yes-1 ] && [ "$enabled" != 1 ] && [ "${2:-}$enabled" != unless-off0 ]
}

# want_firewall 0|1 [unless-off]: off, or on once it has let somebody in. With unless-off it stays off where it was
# turned off.
want_firewall() {
    if [ "$phase" = need ]; then
        if is_to_be_tried "$@"; then need_iptables; fi
        return 0
    fi
    in_its_cluster firewall || return 0
    look_firewall
    thing=firewall
    if [ "${enabled:-0}" = "$1" ]; then
        same "$thing"
    elif [ "${2:-}$enabled" = unless-off0 ]; then
        point ok "$thing" {{ m("firewall.left") }}
    elif [ "$1" = 0 ]; then
        wanted_section='[OPTIONS]' wanted_line='enable: 0'
        make_so {{ fault("firewall.enabled") }} has_line pvesh set /cluster/firewall/options --enable 0
    elif [ "$call-$only-$makes" = apply--yes ] && ! { true </dev/tty; } 2>/dev/null; then
        # Nobody could confirm it, and the rest is not to wait for that.
        point 'not ok' "$thing" {{ m("firewall.todo", command=v("sh $again apply --only $step")) }}
    elif is_made_here; then
        differs {{ fault("firewall.disabled") }} "$thing" {{ m("firewall.to_try") }} "-enable: $enabled" try_firewall
    fi
}

# need_iptables: requires that no node filters by nftables, where "enable 2" lets everything in (proxmox-firewall).
need_iptables() {
    nftables=$(grep -l -s -i -e '^nftables: *1' /etc/pve/nodes/*/host.fw | cut -d / -f 5 | tr '\n' ' ')
    if [ -n "$nftables" ]; then
        need_failed {{ fault("firewall.nftables", nodes=v("${nftables% }")) }} {{ m("firewall.nftables_do") }}
    fi
}

# login_age: prints for how many seconds there has been this login; without sshd, whoever leads the session. Windows of
# tmux and the like are as old as the program: it outlives logins.
login_age() {
    ps -A -o pid= -o ppid= -o sid= -o etimes= -o comm= | awk -v pid=$$ '
        { above[$1] = $2; leader[$1] = $3; age[$1] = $4; is_login[$1] = $5 ~ /^(sshd|tmux|screen|zellij|dtach|mosh)/ }
        END {
            for (up = pid; up > 1 && !is_login[up];) up = above[up]
            if (up <= 1) up = leader[pid]
            print age[up] + 0
        }'
}
