# ---------------------------------------------------------------------------
# Whether the node has its address again after a reboot.
# CHAPTER boot-address {{ digest }}

# shellcheck disable=SC2016 # for awk
awk_boot_address={{ awk("health/boot_address") }}

# expect_address_at_boot ADDRESS etcnet|ifupdown2: reports a static address that nothing sets at boot. An address that
# the node lacks now is the matter of an earlier step.
expect_address_at_boot() {
    if [ "$phase" != want ] || [ "$call" = check ] || [ -n "${verify_follows:-}" ]; then return 0; fi
    # The line is like "4: vmbr0 inet 10.0.0.1/24 scope global dynamic vmbr0".
    read -r _ boot_interface address_flags <<END
$(run_query ip -o address show to "$1")
END
    if [ -z "$boot_interface" ]; then return 0; fi
    # pvenetcommit.service moves the draft of the web interface into place before the network starts.
    boot_file=/etc/network/interfaces
    if [ "$2" = etcnet ]; then
        boot_file=/etc/net/ifaces/$boot_interface/ipv4address
    elif [ -e "$boot_file.new" ]; then
        boot_file=$boot_file.new
    fi
    case $(judge_boot_address "$1" "$2") in
        kept) same {{ m("health.address", address=v("$1")) }} ;;
        unknown) record_untested {{ m("area.address_unknown") }} && return 0 ;;
        *)
            boot_advice={{ m("health.address_do", interface=v("$boot_interface"), path=v("$boot_file")) }}
            case $boot_file in *.new) boot_advice={{ m("health.address_draft_do") }} ;; esac
            fail_or_warn health {{ fault("health.address", address=v("$1")) }} '' "$boot_advice"
            ;;
    esac
    record_tested {{ m("area.address") }}
}

# judge_boot_address ADDRESS etcnet|ifupdown2: prints "kept", "lost", or "unknown" if a program may set the address. It
# must run in a subshell.
judge_boot_address() {
    boot_verdict=absent
    if [ "$2" != etcnet ]; then
        boot_verdict=$(print_interfaces_files "$boot_file" 9 |
            awk -v Address="$1" -v Interface="$boot_interface" "$awk_boot_address")
    elif grep -q -s -i -e '^BOOTPROTO=.*dhcp' "${boot_file%/*}/options"; then
        boot_verdict=kept
    fi
    # A dynamic address is a lease of another network manager.
    if [ "$boot_verdict" = absent ] && is_word dynamic "$address_flags"; then boot_verdict=kept; fi
    if [ "$boot_verdict" = kept ] || is_address_set_elsewhere "$1"; then
        echo kept
    elif [ "$boot_verdict" = unknown ] || is_tunnel "$boot_interface"; then
        echo unknown
    else
        echo lost
    fi
}

# print_interfaces_files FILE DEPTH: prints a file of ifupdown and those that it includes, to this depth. A relative
# pattern starts in the folder of the including file (process_source in ifupdown2's networkinterfaces.py).
print_interfaces_files() {
    if [ ! -f "$1" ] || [ "$2" = 0 ]; then return 0; fi
    while read -r line_keyword line_rest || [ -n "$line_keyword" ]; do
        printf '%s\n' "$line_keyword $line_rest"
        case $line_keyword in
            source) sourced_pattern=$line_rest ;;
            source-dir*) sourced_pattern="$line_rest/*" ;;
            *) continue ;;
        esac
        case $sourced_pattern in /*) ;; *) sourced_pattern=${1%/*}/$sourced_pattern ;; esac
        for sourced_file in $sourced_pattern; do print_interfaces_files "$sourced_file" $(($2 - 1)); done
    done <"$1"
}

# is_address_set_elsewhere ADDRESS: returns whether another network manager's files, or a boot script, have it.
is_address_set_elsewhere() {
    grep -q -s -R -E -e "^([^#]*[^#0-9.])?$1([^0-9]|\$)" /etc/net/ifaces /etc/netplan /etc/systemd/network \
        /etc/NetworkManager/system-connections /etc/sysconfig/network-scripts /etc/dhcpcd.conf /var/lib/connman \
        /etc/frr /etc/wireguard /etc/network/if-up.d /etc/rc.local /etc/rc.d/rc.local /etc/systemd/system/*.service
}

# is_tunnel INTERFACE: returns whether it is of a kind that VPN programs create and configure.
is_tunnel() {
    try_query ip -d -o link show dev "$1" | grep -q -E -e ' (tun|wireguard) '
}
