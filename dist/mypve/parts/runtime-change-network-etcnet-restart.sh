# --- Only with etcnet: restarting the network with other files

# change_network old|new: installs this set of files between a stop and a start of etcnet. The stop must come first,
# because etcnet takes down only the interfaces that its files describe.
change_network() {
    control_network_service stop
    clear_interfaces
    put_network "$1"
    control_network_service start
    # The start skips interfaces with ONBOOT=no (start in network.init). Those that were up are brought up again.
    sed -n 's/^ip link set \([^ ]*\) up$/\1/p' "$switch/before" | while read -r started; do
        if [ -d "/etc/net/ifaces/$started" ] && ! ip link show up dev "$started" 2>/dev/null | grep -q .; then
            in_own_unit ifup "$started" </dev/null
            logged ip link set "$started" up # ifup skips an interface with DISABLED=yes
        fi
    done
}

# control_network_service start|stop: starts or stops etcnet's service. An earlier start or stop that is still in
# progress may hang, so it is killed first.
control_network_service() {
    for _ in 1 2 3 4 5; do
        if ! is_word "$(systemctl is-active "$network_unit")" 'activating deactivating reloading'; then break; fi
        systemctl kill --signal=KILL "$network_unit" 2>/dev/null
        sleep 1
    done
    # This resets the counter of systemd's start rate limit.
    systemctl reset-failed "$network_unit" >/dev/null 2>&1
    logged timeout -k 5 60 systemctl "$1" "$network_unit"
}

