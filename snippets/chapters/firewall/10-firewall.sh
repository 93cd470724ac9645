# ---------------------------------------------------------------------------
# The cluster firewall. It stays enabled only if a new login confirms it: Proxmox VE disables it 60 seconds after
# "enable 2".
# CHAPTER firewall {{ digest }}

# read_firewall_state: sets $enabled to 0, 1, the start time of a running trial, or nothing if the option is unset.
read_firewall_state() {
    enabled=$(print_section firewall/cluster.fw '[OPTIONS]' | sed -n 's/^enable: *//p')
}

# is_firewall_enabled: returns whether the firewall is permanently enabled.
is_firewall_enabled() {
    read_firewall_state
    [ "$enabled" = 1 ]
}

# want_line SECTION LINE WHAT COMMAND...: runs the command unless that section of cluster.fw has the line.
want_line() {
    wanted_section=$1 wanted_line=$2 thing=$3
    shift 3
    make_so has_line "$@"
}

# has_line: returns whether $wanted_section has $wanted_line.
has_line() {
    print_section firewall/cluster.fw "$wanted_section" | grep -q -x -F -e "$wanted_line"
}

# want_let_in NETWORK...: allows these networks to use SSH, the web interface and consoles. Existing entries are kept.
want_let_in() {
    if [ "$phase" = need ] || ! in_its_cluster ipset/management; then return 0; fi
    want_line '[IPSET management]' '[IPSET management]' ipset/management \
        pvesh create /cluster/firewall/ipset --name management
    for network in "$@"; do
        thing={{ m("firewall.let_in", network=v("$network")) }}
        make_so has_management_network pvesh create /cluster/firewall/ipset/management --cidr "$network"
    done
    others=$(print_section firewall/cluster.fw '[IPSET management]' |
        grep -v -x -F -e "$(printf '%s\n' '[IPSET management]' "$@")" | tr '\n' ' ')
    if [ "$call" = verify ] && [ -n "$others" ]; then note "also: "{{ m("firewall.others", networks=v("${others% }")) }}; fi
}

# has_management_network: returns whether the management IP set has $network, also as an alias or with host bits set.
# With the same network listed twice, no node could load any rules (generate_ipset_chains in PVE::Firewall, ipset
# restore).
has_management_network() {
    {
        print_section firewall/cluster.fw '[ALIASES]'
        print_section firewall/cluster.fw '[IPSET management]'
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

# want_ports RULE...: ensures that the security group "pvegen" has these rules. They are in Proxmox VE's format: "IN
# ACCEPT -source NETWORK -p PROTOCOL -dport PORTS".
want_ports() {
    if [ "$phase" = need ] || ! in_its_cluster rules/pvegen; then return 0; fi
    port_rules='[group pvegen]'
    if [ "$#" = 0 ] && [ -z "$(print_section firewall/cluster.fw "$port_rules")" ]; then return 0; fi
    want_line "$port_rules" "$port_rules" rules/pvegen pvesh create /cluster/firewall/groups --group pvegen
    for rule in "$@"; do
        port_rules=$port_rules$line_break$rule
        # shellcheck disable=SC2046 # split into words on purpose
        want_line '[group pvegen]' "$rule" {{ m("firewall.port", rule=v("${rule#IN ACCEPT }")) }} \
            pvesh create /cluster/firewall/groups/pvegen --type in --enable 1 \
            $(printf '%s' "${rule#IN}" | sed 's/ ACCEPT/--action ACCEPT/; s/ -p / --proto /; s/ -\([sd]\)/ --\1/g')
    done
    thing={{ m("firewall.group") }}
    make_so has_group pvesh create /cluster/firewall/rules --type group --action pvegen --enable 1
}

# has_group: returns whether a cluster rule uses the security group "pvegen", even if only for one interface.
has_group() {
    print_section firewall/cluster.fw '[RULES]' | grep -q -E -e '^GROUP pvegen( |$)'
}

# want_only_ports RULE...: ensures that the security group "pvegen" has exactly these rules.
want_only_ports() {
    want_ports "$@"
    if [ "$phase" = need ] || ! in_its_cluster rules/pvegen; then return 0; fi
    # Rules are addressed by position, from 0. Delete the last one first, so that the others keep theirs.
    for number in $(list_group_rules | grep -n -v -x -F -e "$port_rules" | cut -d : -f 1 | sort -rn); do
        thing=$(list_group_rules | sed -n "${number}p")
        wanted_section='[group pvegen]' wanted_line=$thing changed_object="rules/pvegen $thing"
        # apply has inserted the missing rules at the top by now (create_rule in PVE::API2::Firewall::Rules).
        if [ "$call" = check ]; then
            number=$((number + $(printf '%s\n' "$@" | grep . | grep -c -v -x -F -e "$(list_group_rules)")))
        fi
        make_so {{ fault("firewall.extra_rule", rule=v("$thing")) }} \
            'is_false has_line' pvesh delete "/cluster/firewall/groups/pvegen/$((number - 1))"
        changed_object=''
    done
}

# list_group_rules: prints the group's rules that Proxmox VE counts. It skips those that it cannot parse
# (parse_fw_rule).
list_group_rules() {
    print_section firewall/cluster.fw '[group pvegen]' |
        grep -x -E -e '[|]?[A-Za-z]+ [^ ]+( (-[ip]|--?(proto|source|dest|[ds]port|log|icmp-type)) [^ ]+)*'
}

# keeps_no_ceph [unless-off]: returns whether this run can avoid blocking Ceph with the firewall.
keeps_no_ceph() {
    [ ! -s /etc/pve/ceph.conf ] || ! will_enable_firewall 1 "$@"
}

# will_enable_firewall 0|1 [unless-off]: returns whether this script will enable the firewall. See want_firewall.
will_enable_firewall() {
    read_firewall_state
    [ "$makes-$1" = yes-1 ] && [ "$enabled" != 1 ] && [ "${2:-}$enabled" != unless-off0 ]
}

# want_firewall 0|1 [unless-off]: disables the firewall, or enables it once a new login has confirmed it. With
# unless-off, a firewall that was disabled manually stays disabled.
want_firewall() {
    if [ "$phase" = need ]; then
        if will_enable_firewall "$@"; then need_iptables; fi
        return 0
    fi
    in_its_cluster firewall || return 0
    read_firewall_state
    thing=firewall
    if [ "${enabled:-0}" = "$1" ]; then
        same "$thing"
    elif [ "${2:-}$enabled" = unless-off0 ]; then
        point ok "$thing" {{ m("firewall.left") }}
    elif [ "$1" = 0 ]; then
        wanted_section='[OPTIONS]' wanted_line='enable: 0'
        make_so {{ fault("firewall.enabled") }} has_line pvesh set /cluster/firewall/options --enable 0
    elif [ "$call-$only-$makes" = apply--yes ] && ! { true </dev/tty; } 2>/dev/null; then
        # Nobody could confirm it without a terminal, and the remaining steps must not wait.
        point 'not ok' "$thing" {{ m("firewall.todo", command=v("sh $again apply --only $step")) }}
    elif is_made_here; then
        differs {{ fault("firewall.disabled") }} "$thing" {{ m("firewall.to_try") }} "-enable: $enabled" try_firewall
    fi
}

# describe_try_firewall: describes the trial of the firewall, for a plan.
describe_try_firewall() {
    printf '%s\n' 'object firewall' 'run pvesh set /cluster/firewall/options --enable 2'
    printf 'info %s\n' {{ m("plan.firewall_trial") }}
}

# need_iptables: requires that no node uses the nftables firewall, where "enable 2" filters nothing (proxmox-firewall).
need_iptables() {
    nftables=$(grep -l -s -i -e '^nftables: *1' /etc/pve/nodes/*/host.fw | cut -d / -f 5 | tr '\n' ' ')
    if [ -n "$nftables" ]; then
        need_failed {{ fault("firewall.nftables", nodes=v("${nftables% }")) }} {{ m("firewall.nftables_do") }}
    fi
}

# get_login_age: prints the age of this login in seconds; without sshd, that of the session leader. A window of tmux or
# a similar program counts as old as that program, which outlives logins.
get_login_age() {
    ps -A -o pid= -o ppid= -o sid= -o etimes= -o comm= | awk -v pid=$$ '
        { above[$1] = $2; leader[$1] = $3; age[$1] = $4; is_login[$1] = $5 ~ /^(sshd|tmux|screen|zellij|dtach|mosh)/ }
        END {
            for (up = pid; up > 1 && !is_login[up];) up = above[up]
            if (up <= 1) up = leader[pid]
            print age[up] + 0
        }'
}
