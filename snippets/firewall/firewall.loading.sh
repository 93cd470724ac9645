# --- Whether the firewall's daemon has compiled and loaded the rules

# shellcheck disable=SC2016 # awk text
awk_firewall_loaded={{ awk("firewall/loaded") }}

# report_loaded_rules: reports whether this node filters as its files say. pve-firewall updates every 10 seconds.
report_loaded_rules() {
    leave_to_people {{ check("firewall.in_effect") }} {{ m("firewall.in_effect_task") }} {{ m("firewall.in_effect_do") }} \
        within 25 has_loaded_rules
}

# has_loaded_rules: returns whether this node has loaded all rules, and sets $actual to the errors.
has_loaded_rules() {
    actual=$(sh -c "$(print_firewall_probe)" 2>&1 </dev/null)
}

# print_firewall_probe: prints a program that asks a node's daemon. The guard of a trial runs it too. It prints the
# errors, and exits with 0 if all rules are loaded, with 1 if a described rule was skipped, and otherwise with 2.
print_firewall_probe() {
    # Neither text contains a single quote: parse_rule accepts none.
    printf "program='%s'\nrules='%s'\n" "$awk_firewall_loaded" "$(list_firewall_records rule | sed 's/^/@rule /')"
    cat <<'END'
fail() { printf '%s\n' "$1" | sed 's/ *#.*//'; exit 2; }
require_unit() { state=$(systemctl is-active "$1") || fail "$1: $state"; }
has_option() { grep -q -s -i -e "^[[:blank:]]*$1: *$2" /etc/pve/local/host.fw; }
require_unit pve-firewall
if has_option nftables 1 && [ -x /usr/libexec/proxmox/proxmox-firewall ]; then
    # proxmox-firewall has no status, and before 1.1.0 any command starts a second daemon. It tries every 5 seconds
    # unless pve-firewall has set a flag, and logs each failure (run_firewall in proxmox-firewall.rs).
    require_unit proxmox-firewall
    [ ! -e /run/proxmox-nftables-firewall-force-disable ] || fail 'pending: proxmox-firewall'
    since=$(date +%s)
    sleep 10
    error=$(journalctl -q -o cat -u proxmox-firewall --since "@$since" | grep -e 'error [a-z]* firewall rules')
    [ -z "$error" ] || fail "$(printf '%s\n' "$error" | tail -n 1)"
    has_option enable 0 || error=$(nft list table inet proxmox-firewall 2>&1 >/dev/null) || fail "nft: $error"
    exit 0
fi
{ printf '%s\n' "$rules" && pve-firewall compile 2>&1; } | awk "$program"
status=$?
if [ "$status" -lt 2 ]; then exit "$status"; fi
# The daemon logs only the last line of an error, but keeps the input of its last attempt (apply_ruleset).
for tool in iptables-restore:ip4 ip6tables-restore:ip6; do
    input=/var/lib/pve-firewall/${tool#*:}cmdlist
    if [ -s "$input" ]; then "${tool%:*}" --test -n <"$input" 2>&1 | sed -n '1,2p'; fi
done
journalctl -q -o cat -u pve-firewall --since -30s | grep -e '^status update error' | tail -n 1
exit 2
END
}
