# pin_nic_names: each NIC keeps its name, by its MAC address, in the form of Proxmox VE's pve-network-interface-pinning.
pin_nic_names() {
    links=/usr/local/lib/systemd/network
    mkdir -p "$links"
    nics | while read -r name mac; do
        if [ -z "$(link_of "$mac")" ]; then
            # Its other names stay as well.
            printf '[Match]\nMACAddress=%s\nType=ether\n\n[Link]\nName=%s\nAlternativeNamesPolicy=%s\n' \
                "$mac" "$name" 'database onboard slot path' >"$links/50-pve-$name.link"
        fi
        if ! link_of "$mac" | grep -q -x -e "Name=$name"; then
            refuse "$name may have another name after a boot. See $links and /etc/systemd/network: Name=$name"
        fi
    done || exit
}
