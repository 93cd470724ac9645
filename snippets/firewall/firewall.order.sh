# --- How a change affects the ports that the groups pvegen and pvegen-allow open
# These security groups hold the described ports: pvegen precedes the cluster's rules, and pvegen-allow follows them.
# The comparison of the present files with the merged ones, which this run would write, prints:
#   blocks NAME RULES  the named rule now takes effect before these rules of the groups; "yields" if it no longer does
#   closes RULE        a needed port is blocked, and this rule would keep it open
{!# With "unless-off", a firewall that was disabled manually stays disabled. merge_enabled_firewall computes the
    merged files, and fails if this run puts no rules into effect. $enabled is the present option "enable". #!}

# shellcheck disable=SC2016 # awk text
awk_firewall_order={{ awk("firewall/order") }}

# need_open_ssh_and_acme_ports NODES [unless-off]: requires that no rule begins to block an allowed port of sshd, or
# port 80 on the NODES, if any, that use ACME's HTTP challenge.
need_open_ssh_and_acme_ports() {
    need {{ check("firewall.needed_ports") }} {{ m("firewall.needed_ports_do") }} keeps_needed_ports_open "$@"
}

# keeps_needed_ports_open NODES [unless-off]: returns whether that is so, and sets $actual to the missing rules.
keeps_needed_ports_open() {
    if [ "$call" = verify ] || ! merge_enabled_firewall "${2:-}"; then return 0; fi
    if [ -z "$(list_firewall_records change)" ]; then return 0; fi
    actual=$(compare_rule_order "$(list_needed_ports "$1" | tr '\n' ' ')" | sed -n 's/^closes //p')
    [ -z "$actual" ]
}

# list_needed_ports NODES: prints sshd's ports as "*:PORT", and "NODE:80" for these nodes and for each one that has an
# ACME domain without a DNS plugin (get_acme_conf in PVE::NodeConfig).
list_needed_ports() {
    list_sshd_ports | sed 's/^/*:/'
    for acme_node in $1; do printf '%s:80\n' "$acme_node"; done
    for node_config in /etc/pve/nodes/*/config; do
        [ ! -e "$node_config" ] || run_query grep -H -e '^acme:.*domains=' -e '^acmedomain[0-9]*:' "$node_config"
    done |
        sed -n 's/plugin=standalone//; /plugin=/d; s|^/etc/pve/nodes/\([^/]*\)/.*|\1:80|p'
}

# list_sshd_ports: prints the ports that sshd is configured to listen on.
list_sshd_ports() {
    print_sshd_settings root 0.0.0.0 | sed -n 's/^listenaddress [^ ]*:\([0-9]*\).*/\1/p' | sort -n -u
}

# warn_of_rule_order: names each rule that begins or ceases to block a port of the two groups with the merged files.
warn_of_rule_order() {
    if [ "$call" = verify ] || ! is_merged_firewall_enabled; then return 0; fi
    for_each_line warn_of_rule_effect "$(compare_rule_order '' | grep -e '^blocks ' -e '^yields ')"
}

# warn_of_rule_effect LINE: warns of a line "blocks" or "yields" of firewall/order.awk.
warn_of_rule_effect() {
    rule_and_ports=${1#* }
    preceding_rule=${rule_and_ports%% *} affected_ports=${rule_and_ports#* }
    case ${1%% *} in
        blocks) note_warning {{ m("firewall.blocks_allowed", rule=v("$preceding_rule"), ports=v("$affected_ports")) }} ;;
        yields) note_warning {{ m("firewall.yields", rule=v("$preceding_rule"), ports=v("$affected_ports")) }} ;;
    esac
}

# verify_allowed_ports: fails for each port of the group pvegen-allow that an earlier rule closes on this node.
verify_allowed_ports() {
    case $firewall_records in *'rule GROUP pvegen-allow'*) ;; *) return 0 ;; esac
    # An undescribed rule that may do so has already been reported.
    if [ -n "$(list_firewall_records overrides)" ]; then return 0; fi
    closed_ports=$(print_firewall_files present | judge_rule_order '')
    case $closed_ports in *'closes '{{ m("firewall.unreadable") }}) stop {{ m("firewall.unreadable") }} ;; esac
    for_each_line report_closed_port "$(printf '%s\n' "$closed_ports" | sed -n "s|^closed node/$node ||p")"
}

# report_closed_port "NAME RULE": reports that the named rule blocks all that the other one would accept.
report_closed_port() {
    closing_rule=${1%% *} closed_rule=${1#* }
    if [ "$closed_rule" = 'IN ACCEPT -p tcp -dport 80' ] && is_acme_port_of_other_nodes; then return 0; fi
    failed {{ fault("firewall.closed", port=v("$closed_rule"), rule=v("$closing_rule")) }} help {{ m("firewall.closed_do") }}
}

# is_acme_port_of_other_nodes: returns whether only other nodes need port 80, which the group opens on all of them.
is_acme_port_of_other_nodes() {
    challenged_nodes=$(list_needed_ports '' | sed -n 's/:80$//p' | tr '\n' ' ')
    [ -n "$challenged_nodes" ] && ! is_word "$node" "$challenged_nodes"
}

# compare_rule_order NEEDED-PORTS: prints the output of firewall/order.awk for the merged files.
compare_rule_order() {
    {
        # A disabled firewall blocks nothing.
        if [ "${enabled:-}" = 1 ]; then print_firewall_files present | judge_rule_order "$1" | grep -e '^state '; fi
        print_firewall_files merged
    } | judge_rule_order "$1"
}

# judge_rule_order NEEDED-PORTS <LINES: runs firewall/order.awk.
judge_rule_order() {
    read_detected_network
    awk -v NeededPorts="$1" -v LocalNetwork="$detected_network" \
        "$awk_firewall_order$awk_addresses$awk_firewall_model" || echo 'closes '{{ m("firewall.unreadable") }}
}
