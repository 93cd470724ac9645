# --- Diagnosis of a single node

diagnose() {
    say "Node $here, described as $cluster" ''
    if ! is_intact "$database"; then
        say "$database is missing or damaged. Restore a copy: sh dead_cluster.sh restore"
    elif ! read_members >/dev/null; then
        say '/etc/pve is not mounted. Start its service, and see why it stopped:' \
            '  systemctl start pve-cluster; journalctl -b -u pve-cluster'
    else
        say "/etc/pve is working. Guests: $(list_guest_configs "$here" | wc -l)." \
            'If this is a new installation that replaces a lost one, restore a copy: sh dead_cluster.sh restore'
        return 0
    fi
    return 1
}

# list_running_guests: prints their numbers on one line. Unlike "qm list", it works without /etc/pve
# (instance_running_locally in PVE::QemuServer::Helpers, list_active_containers in PVE::LXC).
list_running_guests() {
    for pid_file in /run/qemu-server/*.pid; do
        if grep -q -s -a -F -e "$pid_file" "/proc/$(cat "$pid_file" 2>/dev/null)/cmdline"; then
            printf ' %s' "$(basename "$pid_file" .pid)"
        fi
    done
    sed -n 's|.* @/var/lib/lxc/\([0-9]*\)/command$| \1|p' /proc/net/unix | sort -u | tr -d '\n'
}
