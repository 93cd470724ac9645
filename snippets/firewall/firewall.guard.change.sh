# --- The guard of a firewall trial. It runs on each member, independently of this script, and also after a reboot

# print_firewall_guard_unit: prints the guard's systemd unit.
print_firewall_guard_unit() {
    printf '%s\n' '[Unit]' 'Description=pvegen firewall change on trial' 'After=pve-cluster.service' \
        '[Service]' 'ExecStart=/bin/sh /etc/pvegen-firewall.sh'
}

# print_firewall_guard: prints the program that reverts an unconfirmed change.
print_firewall_guard() {
    {{ print_program("firewall/guard") }}
}
