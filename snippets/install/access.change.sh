# --- Keeping the node reachable until the confirmation
# $state_dir/network has the saved network: "nic NAME MAC MTU", "address NIC CIDR" and "gateway NIC ROUTER".
{!# The confirmation is the command "confirm", after the first reboot. Until then, the boot unit calls run_boot_unit
    at each boot. $install_mode is a marker file that an interrupted installation of ifupdown2 may have left. #!}

network_unit=pvegen-install-network.service
network_timeout=/etc/systemd/system/networking.service.d/pvegen-install.conf
root_keys=/root/.ssh/authorized_keys
blocked_key='command="echo .Please login as the user'

enable_boot_unit() {
    # Without a time limit, a hanging ifup would hold up both this unit and sshd.
    say '[Service]' 'TimeoutStartSec=5min' | write_file "$network_timeout" || exit 1
    write_file "/etc/systemd/system/$network_unit" <<END
[Unit]
Description=Restore the network during the installation of Proxmox VE
After=networking.service

[Service]
ExecStart=/bin/sh $state_dir/install_pve.sh restore-network

[Install]
WantedBy=multi-user.target
END
    run_logged systemctl enable "$network_unit"
    sync -f /etc
}

remove_boot_unit() {
    [ -e "/etc/systemd/system/$network_unit" ] || return 0
    run_logged systemctl disable --now "$network_unit"
    rm -f "$network_timeout" "/etc/systemd/system/$network_unit"
    rmdir --ignore-fail-on-non-empty "${network_timeout%/*}"
    systemctl daemon-reload
}

# run_boot_unit: records what the network configuration has failed to bring up, which prevents the confirmation.
run_boot_unit() {
    rm -f "$install_mode"
    restore_dns_servers
    if wait_until 20 is_network_complete; then return 0; fi
    list_missing_settings | write_file "$run_dir/restored"
    # A driver may still be loading.
    wait_until 120 restore_network
}

# restore_network: sets the saved addresses and gateways that are missing, and returns whether all are there now.
restore_network() {
    list_missing_settings | while read -r setting saved_nic value; do
        device=$(find_saved_nic "$saved_nic")
        if [ -z "$device" ]; then continue; fi
        ip link set dev "$device" mtu "$(select_records "nic $saved_nic" <"$state_dir/network" | cut -d ' ' -f 4)"
        ip link set dev "$device" up
        case $setting:$value in
            address:*)
                for holder in $(list_holders address "$value"); do ip address del "$value" dev "$holder"; done
                ip address replace "$value" dev "$device"
                ;;
            gateway:fe80:*) ip route replace default via "$value" dev "$device" ;;
            *) ip route replace default via "$value" dev "$device" onlink ;;
        esac
    done
    is_network_complete
}

# restore_dns_servers: a DHCP client that ends at the shutdown may empty resolv.conf.
restore_dns_servers() {
    if [ -e "$state_dir/files/etc/resolv.conf" ] && ! grep -q -s '^nameserver' /etc/resolv.conf; then
        write_file /etc/resolv.conf <"$state_dir/files/etc/resolv.conf"
    fi
}

# remove_blocked_root_keys: cloud-init lists the user's keys for root with a command that ends the login. A cluster
# shares that file, so these lines would lock the same keys out of the other nodes (ssh_merge_keys).
remove_blocked_root_keys() {
    has_blocked_root_keys || return 0
    write_file "$backup_dir$root_keys" 600 <"$root_keys"
    grep -v -e "$blocked_key" "$backup_dir$root_keys" | write_file "$root_keys" 600 || exit 1
}

# save_root_keys: pve-cluster moves root's keys to /etc/pve (setup_ssh_keys in PVE::Cluster::Setup), which is empty if
# pmxcfs fails. By default, sshd also reads authorized_keys2.
save_root_keys() {
    if [ -s "$root_keys" ] && [ ! -s "${root_keys}2" ]; then
        write_file "$state_dir/root-keys" 600 <"$root_keys"
        write_file "${root_keys}2" 600 <"$root_keys"
    fi
}

remove_saved_root_keys() {
    cmp -s "$state_dir/root-keys" "${root_keys}2" || return 0
    saved_keys=$(grep -v '^ *#' "${root_keys}2" | grep -o 'AAAA[A-Za-z0-9+/]*')
    if [ -n "$saved_keys" ] && ! grep -q -s -F -e "$saved_keys" "$root_keys"; then
        refuse "Root's SSH keys are missing from $root_keys. Append them from ${root_keys}2, or delete that file."
    fi
    rm -f "${root_keys}2"
}
