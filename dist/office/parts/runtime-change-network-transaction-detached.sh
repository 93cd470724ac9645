# --- Network change: the part that systemd runs, which outlives the run, its terminal and the login
# Its state is in the directory $switch, whose files are listed where that variable is set. One file marks the stage:
# is-for-now or is-for-reboot, then is-trying, then is-kept or is-restored. old/ and new/ hold the network files.
# State lines are "ip" and "sysctl" commands: "before" has the old network, "state" the described one, and "carried"
# the undescribed lines that must survive. systemd runs network-back after network-try, however that has ended.

# switch_part: runs the part of the network change that systemd has started the script for, with output to the log.
switch_part() {
    if { true >>"$switch/log"; } 2>/dev/null; then exec >>"$switch/log" 2>&1; fi
    case $call in
        network-try) try_new_network ;;
        network-back) revert_network ;;
        *) network_boot ;;
    esac
}

# try_new_network: brings up the new network, and keeps it once it passes its test. systemd enforces the time limit.
try_new_network() {
    if [ -e "$switch/at-boot" ]; then
        rm "$switch/at-boot" # the boot brings it up: see network_boot
    else
        # At a second start this fails, and revert_network follows at once.
        mv "$switch/is-for-now" "$switch/is-trying" || exit 1
        flush "$switch/"
        bring_up new
        run_missing "$switch/carried"
    fi
    misplaced=$(print_misplaced_files new)
    if [ -n "$misplaced" ]; then
        printf '%s' "$misplaced" >"$switch/missing"
        exit 1
    fi
    until passes_test && mv "$switch/is-trying" "$switch/is-kept"; do sleep 1; done
    # At boot, the test can pass before the network service has written the name servers.
    while systemctl is-active network networking ifupdown2.networking | grep -q -x activating; do sleep 0.2; done
    if [ -s "$switch/state" ]; then save_resolver last; fi # only in an apply: a rollback leaves "state" empty
    flush_all
}

# passes_test: records what the new network lacks. Returns true if the administrator has confirmed it, or if it lacks
# nothing and needs no confirmation.
passes_test() {
    lacked=$(print_test_failures)
    network_test_status=$?
    printf '%s' "$lacked" >"$switch/missing"
    if [ -e "$switch/confirmed" ]; then return 0; fi
    [ "$network_test_status" = 0 ] && [ -z "$lacked" ] && [ ! -e "$switch/manual" ]
}

# revert_network: restores the old network: its files, what they bring up, and then the rest of the old running state.
revert_network() {
    if [ ! -e "$switch/is-trying" ]; then return 0; fi
    # While the node shuts down nothing can be started, and the next boot brings up the network.
    if [ "$(systemctl is-system-running)" != stopping ]; then
        # On a disk that has become read-only the old files cannot be restored, but the running state can.
        if [ -w "$switch" ]; then bring_up old; else clear_interfaces; fi
        # An interrupted start of the network may leave interfaces that no stop removes.
        for made in $(print_created_interfaces); do logged ip link delete "$made"; done
        run_missing "$switch/before"
        print_missing_state "$switch/before" >"$switch/not-back"
    fi
    finish_revert
}

# finish_revert: installs the old files, and marks the network change as reverted. If a file cannot be installed, the
# old files are saved in the store and the error is reported.
finish_revert() {
    put_network old
    restore_resolver "$switch/resolv.conf" || echo /etc/resolv.conf >>"$switch/not-back"
    for misplaced_path in $(print_misplaced_files old); do
        cp -aT "$switch/old" "$state_dir/old-network"
        printf '%s\n' "before the next boot, restore $misplaced_path from $state_dir/old-network" >>"$switch/not-back"
    done
    mv "$switch/is-trying" "$switch/is-restored"
    flush_all
}

# network_boot: runs at boot, before the network starts. It reverts an interrupted network change, or begins one that
# was waiting for this boot, unless the network files have been edited since.
network_boot() {
    if [ -e "$switch/is-trying" ]; then
        finish_revert
    elif [ ! -e "$switch/is-for-reboot" ]; then
        return 0
    elif network_text | cmp -s - "$switch/old-text"; then
        cp -a /etc/resolv.conf "$switch"
        touch "$switch/at-boot" && mv "$switch/is-for-reboot" "$switch/is-trying" && flush "$switch/" && put_network new
        systemctl --no-block start pvegen-switch
    else
        printf '%s\n' 'the network configuration files were edited before the reboot' >"$switch/missing"
        mv "$switch/is-for-reboot" "$switch/is-restored"
        flush_all
    fi
}

# bring_up old|new: brings up this network. Of two routes to one network the kernel uses the older, so the routes that
# must stay behind ours are deleted first and added again afterwards.
bring_up() {
    sed 's/^/route del /' "$switch/behind" | ip -force -batch -
    change_network "$1"
    print_repair_commands "$1" | sh -x # ip rule del; iptables-restore; nft -f
    sed 's/^/route append /' "$switch/behind" | ip -force -batch -
}

# put_network old|new: installs this set of files. It can be repeated after an interruption.
put_network() {
    while read -r installed_path; do
        new_file=$(beside "$installed_path")
        if [ -e "$switch/$1$installed_path" ]; then
            mkdir -p "${installed_path%/*}"
            # If the disk is too full for a copy, a hard link still works.
            if cp -a "$switch/$1$installed_path" "$new_file" || ln -f "$switch/$1$installed_path" "$new_file"; then
                mv -f "$new_file" "$installed_path"
            fi
        else
            rm -f "$installed_path" "$new_file"
            if grep -q -F -x -e "${installed_path%/*}" "$switch/directories"; then rmdir "${installed_path%/*}"; fi
        fi 2>/dev/null
    done <"$switch/paths"
    # By itself, udev looks for changed link files only every three seconds (event_queue_start in systemd's udevd.c).
    if grep -q -e '[.]link$' "$switch/paths"; then logged udevadm control --reload; fi
    flush_all
}

# clear_interfaces: clears each described interface, and takes it down.
clear_interfaces() {
    for cleared_interface in $network_interfaces; do clear_interface "$cleared_interface" down; done
}

# clear_interface NAME up|down: removes its addresses and routes, and takes it out of its bridge or bond.
clear_interface() {
    if [ ! -e "/sys/class/net/$1" ]; then return 0; fi
    # ifupdown2 requests no lease while a DHCP client is still running (_up in addons/dhcp.py).
    for client in "/run/dhclient.$1.pid" "/run/dhclient6.$1.pid"; do
        if [ -e "$client" ]; then logged dhclient -x -pf "$client" "$1"; fi
    done
    logged ip address flush "$1"
    logged ip link set "$1" nomaster "$2"
    # Turning IPv6 off drops its routes. It then gets the default setting, because a former port has IPv6 off.
    sysctl -q -w "net/ipv6/conf/$1/disable_ipv6=1" 2>/dev/null
    sysctl -q -w "net/ipv6/conf/$1/disable_ipv6=$(sysctl -n -e net/ipv6/conf/default/disable_ipv6)" 2>/dev/null
}

# run_missing FILE: runs the commands that are needed to put the state lines in the file into effect.
run_missing() {
    # Three passes, because a route may depend on one that is listed after it.
    for missing_pass in 1 2 3; do
        # A bridge with STP needs 30 seconds to get a carrier, and only then does the kernel test its addresses.
        if [ "$missing_pass" = 2 ]; then within 40 are_route_sources_ready "$1"; fi
        # "add" fails if the destination already has a route. A default route replaces that; others are appended.
        print_missing_state "$1" | sed 's/ route add default / route replace default /; s/ route add / route append /' |
            while read -r line; do
                # shellcheck disable=SC2086 # the line is split into words on purpose
                logged $line
            done
    done
}

# logged COMMAND...: writes the command to the log of the network change, and runs it.
logged() {
    (set -x && "$@")
}

# in_own_unit COMMAND...: runs the command for a minute at most, in a scope of its own. A daemon that it starts, such as
# a DHCP client, then outlives our unit.
in_own_unit() {
    logged timeout -k 5 60 systemd-run --quiet --scope "$@"
}

