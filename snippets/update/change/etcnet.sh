# leave_etcnet: from the next boot on, ifupdown2 starts the network, from the file that Proxmox VE reads on this branch.
leave_etcnet() {
    if [ "$(get_major_version)" -lt "$oldest_major" ] || ! systemctl is-enabled -q network; then
        return 0
    fi
    require_interfaces_file
    # ifupdown2 needs this directory for its lock.
    mkdir -p /run/network
    ifreload --all --syntax-check </dev/null || refuse "ifreload rejects $interfaces. Fix the errors above."
    require_interfaces_helpers
    run systemctl enable networking || run systemctl enable ifupdown2.networking || exit 1
    run systemctl disable network || exit 1
}
