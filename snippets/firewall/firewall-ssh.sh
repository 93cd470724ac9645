# ---------------------------------------------------------------------------
# Whether the firewall lets logins reach sshd. Proxmox VE opens only port 22 for the management networks.
# CHAPTER firewall-ssh {{ digest }}

# need_open_ssh_port: requires that the firewall in effect does not block the ports that sshd will listen on.
# $sshd_candidates has the new files of sshd.
need_open_ssh_port() {
    is_testing_changes || return 0
    if [ "$(get_firewall_option cluster enable)" != 1 ]; then return 0; fi
    present_ports=$(list_sshd_ports)
    next_ports=$(with_preview "$sshd_candidates" list_sshd_ports)
    if [ -z "$next_ports" ] || [ "$next_ports" = "$present_ports" ]; then return 0; fi
    for ssh_client in $(print_login_address) '*'; do
        if has_open_port "$ssh_client" "$next_ports"; then continue; fi
        # A login that works against the rules takes a way that they do not show.
        if ! has_open_port "$ssh_client" "$present_ports"; then continue; fi
        blocked_ssh_port=${next_ports%%"$line_break"*} advised_source=$ssh_client
        if [ "$ssh_client" = '*' ]; then advised_source=NETWORK; fi
        need_failed {{ fault("firewall.blocks_ssh", port=v("$blocked_ssh_port")) }} {{ m("firewall.blocks_ssh_do", port=v("$blocked_ssh_port"), source=v("$advised_source")) }}
        return 0
    done
}

# has_open_port ADDRESS|* PORTS: returns whether this node's firewall may let that client, or any, reach one of the TCP
# ports.
has_open_port() {
    for tested_port in $2; do
        # A node's own file is read only if lines are described.
        port_verdict=$(want_firewall_lines && judge_flows present "IN $node * $1 tcp $tested_port")
        if [ "${port_verdict%% *}" != blocked ]; then return 0; fi
    done
    return 1
}
