# --- ifupdown only: merging the description into /etc/network/interfaces
# The merge reads $described_lines, the stanzas; $network_lacks, the "ip" commands that the running network lacks;
# $own_now, the present address of the node's name; and $servers_lack, set if a described DNS server is not in effect.

# new_network whole|moves|addresses|leases [everywhere]: prints the new file, or one aspect of the change (see
# network/interfaces/merge.awk below). "everywhere" treats the included files as part of the file, as network_text does.
new_network() {
    merge_output=$1
    if [ -n "${2:-}" ]; then
        if [ "$1" = whole ]; then merge_output=joined; fi
        # shellcheck disable=SC2046 # the patterns are to be expanded
        set -- /etc/network/interfaces $(sourced_files)
    else
        set -- /etc/network/interfaces
    fi
    print_merge_input | run_interfaces_program "$awk_interfaces_merge" "Output=$merge_output" - "$@"
}

# print_merge_input: prints the described stanzas, and what the merge has to know about the running node.
print_merge_input() {
    prefix_lines wanted <<END
$described_lines
END
    prefix_lines missing <<END
${network_lacks:-}
END
    printf 'own-address %s\n' "${own_now:-}"
    print_script_mtus
    case $described_lines in *dns-nameservers*) print_resolver_state ;; *) ;; esac
}

# prefix_lines WORD: copies its input, with the word before each line.
prefix_lines() {
    while IFS= read -r input_line; do printf '%s %s\n' "$1" "$input_line"; done
}

{!# The loop reads lines such as "/sys/class/net/eno1/mtu:9000". #!}
# print_script_mtus: prints the interfaces whose present MTU is set by rc.local, or by a script in if-up.d or the like.
print_script_mtus() {
    mtu_commands=$(grep -r -h -s -E '^[^#]* mtu ' /etc/network/if-*.d /etc/rc.local)
    [ -n "$mtu_commands" ] || return 0
    grep -s -H -v -x 1500 /sys/class/net/*/mtu | while IFS=/: read -r _ _ _ _ mtu_device _ size; do
        case $mtu_device in *[!A-Za-z0-9_.-]*) continue ;; *) ;; esac
        if printf '%s\n' "$mtu_commands" 2>/dev/null | grep -q -w -E "^[^#]*($mtu_device|IFACE).* mtu $size"; then
            printf 'script-mtu %s %s\n' "$mtu_device" "$size"
        fi
    done
}

# print_resolver_state: prints where the described name servers come from, if /etc/resolv.conf already has them all.
print_resolver_state() {
    [ -z "${servers_lack:-}" ] || return 0
    if has_resolvconf; then
        # resolvconf generates the file, so only its own records count: a manual edit would not last.
        grep -h -s -E '^(nameserver|search|domain)[[:blank:]]' /run/resolvconf/interface*/* \
            /etc/resolvconf/resolv.conf.d/head /etc/resolvconf/resolv.conf.d/base /etc/resolvconf/resolv.conf.d/tail |
            sed 's/^domain/search/' | prefix_lines resolver
    else
        echo 'resolver static'
    fi
}

# shellcheck disable=SC1003,SC1004,SC2016 # awk text
awk_interfaces_merge={{ awk("network/interfaces/merge", "network/interfaces/edit", "network/interfaces/edit_moves", "network/interfaces/edit_addresses",
    "network/interfaces/edit_hooks", "network/interfaces/edit_routes", "network/interfaces/edit_ports", "network/interfaces/edit_mtu",
    "network/interfaces/edit_lines") }}
