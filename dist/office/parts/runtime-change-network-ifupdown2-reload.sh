# --- ifupdown only: applying a network change

# change_network old|new: installs the old or the new files, and applies them.
change_network() {
    # Without the directory of its lock, ifupdown2 claims that another instance is running (lockFile in utils.py).
    mkdir -p /run/network
    # Only scripts for Proxmox VE 6 have the chapter "classic-ifupdown", which sets is_classic without ifupdown2.
    if [ -n "${is_classic:-}" ]; then change_by_classic "$1"; else change_by_reload "$1"; fi
    # Neither brings up allow-hotplug interfaces. Classic ifupdown has taken down the undescribed ones, too.
    for hotplug_interface in $(query_interfaces hotplug); do
        if [ -n "${is_classic:-}" ] || is_word "$hotplug_interface" "$network_interfaces"; then
            in_own_unit "${network_ifup:-ifup}" "$hotplug_interface"
        fi
    done
}

# change_by_reload old|new: installs these files, and applies them with ifupdown2.
change_by_reload() {
    # The described interfaces are flushed where necessary, so that ifreload finds nothing that is not in the files.
    # Links that were up stay up, because some take long to come back.
    for interface in $network_interfaces; do
        if [ "$1" = new ] && can_stay "$interface" "$(cat "$switch/state")" "$(cat "$switch/before")"; then continue; fi
        if grep -q -s -e " $interface up" "$switch/before"; then link_is=up; else link_is=down; fi
        clear_interface "$interface" "$link_is"
        resolvconf -d "$interface.inet" 2>/dev/null # ifreload would leave its name servers behind
    done
    put_network "$1"
    # -X excludes the undescribed interfaces: ifreload would remove those of their ports and addresses that no file has
    # (addons/bridge.py, addons/address.py). \Z ends a pattern in Python; a "$" would make systemd-run warn.
    set --
    for named in $(interfaces_of_others); do set -- "$@" -X "^$named\\Z"; done
    in_own_unit ifreload -a "$@"
}

