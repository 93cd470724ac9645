# --- Firewall and routing rules, which network hooks add and may wipe out
# The directory $switch has the network files before and after a change, in old/ and new/. Its file "filters" has the
# firewall rules from before the change, and "before" the running network.

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_firewall_rules={{ awk("network/rules/rules") }}
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_without_duplicates={{ awk("network/rules/without_duplicates") }}
# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_restore_lost={{ awk("network/rules/restore_lost") }}

# print_active_rules: prints the routing rules and the firewall rules in the kernel, each once.
print_active_rules() {
    { ip rule show; ip -6 rule show; } 2>/dev/null
    print_firewall_rules | cut -d ' ' -f 2- | awk "$awk_without_duplicates"
}

# print_firewall_rules: prints the rules of iptables, ip6tables and nft, each line with its program's name in front.
print_firewall_rules() {
    for filter in iptables ip6tables; do "$filter-save" | sed "s/^/$filter /"; done
    nft list ruleset | sed 's/^/nft /'
} 2>/dev/null

# print_repair_commands old|new: prints the commands to run once this network is up. They delete the routing rules that
# only the other network's hooks add, which ifreload leaves in place, and restore lost firewall rules.
print_repair_commands() {
    if [ "$1" = new ]; then outgoing=old; else outgoing=new; fi
    # A shell runs the output, so a command with variables or other shell syntax is passed over.
    print_rule_removals "$switch/$outgoing" | grep -x -e '[-A-Za-z0-9 ./:_]*' |
        grep -v -x -F -e "$(print_rule_removals "$switch/$1")"
    print_firewall_repairs
}

# print_firewall_repairs: prints the commands that restore the firewall rules lost since the network change began.
print_firewall_repairs() {
    if [ ! -s "$switch/before" ]; then return 0; fi # the node has rebooted in between
    {
        # Each "iptables -D RULE" of the old files, outside comments.
        grep -r -h -e 'tables.* -D ' "$switch/old" | sed '/^[[:blank:]]*#/d' | tr ';&|' '\n' |
            sed -n 's/.*tables.* -D /deleted -A /p'
        print_firewall_rules | sed 's/^/now /'
        sed 's/^/before /' "$switch/filters"
    } 2>/dev/null | awk "$awk_common$awk_state_lines$awk_firewall_rules$awk_restore_lost"
}
