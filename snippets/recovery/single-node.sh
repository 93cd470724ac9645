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
