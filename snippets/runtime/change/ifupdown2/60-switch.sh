# --- Only with ifupdown: the switch of the network

# change_network old|new: puts these files in their places, and has them applied.
change_network() {
    # Without the folder of its lock ifupdown2 says that another one is running (lockFile in its utils.py).
    mkdir -p /run/network
    # Only scripts for Proxmox VE 6 have the chapter "classic", which sets is_classic where there is no ifupdown2.
    if [ -n "${is_classic:-}" ]; then change_by_classic "$1"; else change_by_reload "$1"; fi
    # Neither brings up what is marked allow-hotplug. Classic ifupdown has taken down those of others, too.
    for named in $(network_text | sed -n 's/\r$//; s/^allow-hotplug//p'); do
        if [ -n "${is_classic:-}" ] || is_word "$named" "$network_interfaces"; then in_own_unit ifup "$named"; fi
    done
}

# change_by_reload old|new: has ifupdown2 apply these files.
change_by_reload() {
    # Ours are cleared, unless they can stay as they are: ifreload is to find nothing that the files do not say. Links
    # that were up stay up, for some take long to come back.
    for interface in $network_interfaces; do
        if [ "$1" = new ] && can_stay "$interface"; then continue; fi
        if grep -q -s -e " $interface up" "$switch/before"; then link_is=up; else link_is=down; fi
        clear_interface "$interface" "$link_is"
        resolvconf -d "$interface.inet" 2>/dev/null # ifreload would leave its name servers
    done
    put_network "$1"
    # Interfaces of others are left out by -X: ifreload would remove their ports and addresses that no file has
    # (addons/bridge.py, addons/address.py). \Z ends a pattern in Python; a "$" would have systemd-run warn.
    set --
    for named in $(interfaces_of_others); do set -- "$@" -X "^$named\\Z"; done
    in_own_unit ifreload -a "$@"
}
