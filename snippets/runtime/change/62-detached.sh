# --- What systemd runs of a switch: it outlives the run, its terminal and the login

# switch_part: does the part that systemd has called the script for. Its output goes to the log, if that can be written.
switch_part() {
    if { true >>"$switch/log"; } 2>/dev/null; then exec >>"$switch/log" 2>&1; fi
    case $call in
        network-try) network_try ;;
        network-back) network_back ;;
        *) network_boot ;;
    esac
}

# network_try: brings up the new network, and keeps it once it passes its test. systemd ends it when the time is over.
network_try() {
    if [ -e "$switch/at-boot" ]; then
        rm "$switch/at-boot" # the boot brings it up: see network_boot
    else
        # At a second start this fails, and network_back follows at once.
        mv "$switch/is-for-now" "$switch/is-trying" || exit 1
        flush "$switch/"
        bring_up new
        run_missing "$switch/carried"
    fi
    misplaced=$(not_in_place new)
    if [ -n "$misplaced" ]; then
        printf '%s' "$misplaced" >"$switch/missing"
        exit 1
    fi
    until passes_test && mv "$switch/is-trying" "$switch/is-kept"; do sleep 1; done
    # At a boot the test can pass while the network's service has yet to write the name servers.
    while systemctl is-active network networking ifupdown2.networking | grep -q -x activating; do sleep 0.2; done
    if [ -s "$switch/state" ]; then keep_resolver last; fi # only in an apply: a rollback leaves "state" empty
    flush_all
}

# passes_test: writes down what the new network lacks. True if a person has confirmed it, or if it lacks nothing and
# nobody has to.
passes_test() {
    lacked=$(what_is_lacking)
    printf '%s' "$lacked" >"$switch/missing"
    if [ -e "$switch/confirmed" ]; then return 0; fi
    [ -z "$lacked" ] && [ ! -e "$switch/manual" ]
}

# network_back: brings back the old network: its files, what they bring up, and then all else that ran before.
network_back() {
    if [ ! -e "$switch/is-trying" ]; then return 0; fi
    # While the node shuts down nothing can be started, and the next boot brings up the network.
    if [ "$(systemctl is-system-running)" != stopping ]; then
        # On a disk that has turned read-only the old files cannot come back, but what ran before can.
        if [ -w "$switch" ]; then bring_up old; else clear_interfaces; fi
        # An interrupted start of the network may leave interfaces that no stop removes.
        for made in $(made_by_switch); do logged ip link delete "$made"; done
        run_missing "$switch/before"
        not_running "$switch/before" >"$switch/not-back"
    fi
    finish_way_back
}

# finish_way_back: puts the old files in their places, and marks the switch as taken back. If one of them does not get
# there, the store keeps them, and people are told.
finish_way_back() {
    put_network old
    if ! cmp -s "$switch/resolv.conf" /etc/resolv.conf; then mv -f "$switch/resolv.conf" /etc/resolv.conf; fi
    for path in $(not_in_place old); do
        cp -aT "$switch/old" "$state_dir/old-network"
        printf '%s\n' {{ m("switch.file_not_back", path=v("$path"), folder=v("$state_dir/old-network")) }} >>"$switch/not-back"
    done
    mv "$switch/is-trying" "$switch/is-restored"
    flush_all
}

# network_boot: runs at a boot, before the network starts. It takes back a switch that was cut short, and begins one
# that waits for this boot, unless somebody has edited the network's files since.
network_boot() {
    if [ -e "$switch/is-trying" ]; then
        finish_way_back
    elif [ ! -e "$switch/is-for-reboot" ]; then
        return 0
    elif network_text | cmp -s - "$switch/old-text"; then
        cp -a /etc/resolv.conf "$switch"
        touch "$switch/at-boot" && mv "$switch/is-for-reboot" "$switch/is-trying" && flush "$switch/" && put_network new
        systemctl --no-block start pvegen-switch
    else
        printf '%s\n' {{ m("switch.edited") }} >"$switch/missing"
        mv "$switch/is-for-reboot" "$switch/is-restored"
        flush_all
    fi
}

# bring_up old|new: has that network run. Of two routes into one network the older one counts: so those that are to
# stay behind ours are deleted for that time, and added again.
bring_up() {
    sed 's/^/route del /' "$switch/behind" | ip -force -batch -
    change_network "$1"
    repairs "$1" | sh -x # ip rule del; iptables-restore; nft -f
    sed 's/^/route append /' "$switch/behind" | ip -force -batch -
}

# put_network old|new: puts these files in their places. Cut short, it can be done again.
put_network() {
    while read -r path; do
        new_file=$(beside "$path")
        if [ -e "$switch/$1$path" ]; then
            mkdir -p "${path%/*}"
            # If the disk is too full for a copy, a hard link does: it needs no room.
            if cp -a "$switch/$1$path" "$new_file" || ln -f "$switch/$1$path" "$new_file"; then
                mv -f "$new_file" "$path"
            fi
        else
            rm -f "$path" "$new_file"
            rmdir "${path%/*}" # an interface's folder goes with its last file
        fi 2>/dev/null
    done <"$switch/paths"
    flush_all
}

# clear_interfaces: clears each of ours, and takes it down.
clear_interfaces() {
    for interface in $network_interfaces; do clear_interface "$interface" down; done
}

# clear_interface NAME up|down: takes away its addresses, its routes, and its place in a bridge or bond.
clear_interface() {
    if [ ! -e "/sys/class/net/$1" ]; then return 0; fi
    # ifupdown2 asks for no lease where a client still runs (_up in addons/dhcp.py).
    for client in "/run/dhclient.$1.pid" "/run/dhclient6.$1.pid"; do
        if [ -e "$client" ]; then logged dhclient -x -pf "$client" "$1"; fi
    done
    logged ip address flush "$1"
    logged ip link set "$1" nomaster "$2"
    # IPv6 is turned off, which drops its routes; then it gets the default, because a former port has it off.
    sysctl -q -w "net/ipv6/conf/$1/disable_ipv6=1" 2>/dev/null
    sysctl -q -w "net/ipv6/conf/$1/disable_ipv6=$(sysctl -n -e net/ipv6/conf/default/disable_ipv6)" 2>/dev/null
}

# run_missing FILE: runs those of its commands that have something to do.
run_missing() {
    # Three times, for a route may need one that comes after it.
    for _ in 1 2 3; do
        # "add" fails where there is a route to the same place: a default route replaces it, others go behind it.
        not_running "$1" | sed 's/ route add default / route replace default /; s/ route add / route append /' |
            while read -r line; do
                # shellcheck disable=SC2086 # it is made of words
                logged $line
            done
    done
}

# logged COMMAND...: shows it in the log of the switch, and runs it.
logged() {
    (set -x && "$@")
}

# in_own_unit COMMAND...: runs it for a minute at most. What it leaves running, as a client of DHCP, outlives our unit.
in_own_unit() {
    logged timeout -k 5 60 systemd-run --quiet --scope "$@"
}
