# --- Only with etcnet: the switch of the network

# change_network old|new: puts these files in their places between a stop and a start of etcnet, which takes down only
# what its files still describe.
change_network() {
    by_service stop
    clear_interfaces
    put_network "$1"
    by_service start
    # The start has passed over interfaces with ONBOOT=no (start in network.init): those that were up come up again.
    sed -n 's/^ip link set \([^ ]*\) up$/\1/p' "$switch/before" | while read -r started; do
        if [ -d "/etc/net/ifaces/$started" ] && ! ip link show up dev "$started" 2>/dev/null | grep -q .; then
            in_own_unit ifup "$started" </dev/null
            logged ip link set "$started" up # ifup passes over one with DISABLED=yes
        fi
    done
}

# by_service start|stop: has etcnet's service do it. A start or stop that is still under way may hang: it is killed.
by_service() {
    for _ in 1 2 3 4 5; do
        if ! is_word "$(systemctl is-active "$network_unit")" 'activating deactivating reloading'; then break; fi
        systemctl kill --signal=KILL "$network_unit" 2>/dev/null
        sleep 1
    done
    # systemd refuses too many starts in a short time: this resets its count.
    systemctl reset-failed "$network_unit" >/dev/null 2>&1
    logged timeout -k 5 60 systemctl "$1" "$network_unit"
}
