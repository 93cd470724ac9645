{% if macs %}
# nic_with MAC: prints the name of the NIC with this permanent MAC address. If there is none, it prints the address,
# which is never a valid name.
nic_with() {
    for nic in /sys/class/net/*; do
        # Bridges, VLANs and bonds inherit the address of a NIC.
        if [ -d "$nic/bridge" ] || [ -d "$nic/bonding" ] || [ -e "/proc/net/vlan/${nic##*/}" ]; then continue; fi
        nic_address=''
        if [ -r "$nic/bonding_slave/perm_hwaddr" ]; then
            read -r nic_address <"$nic/bonding_slave/perm_hwaddr"
        elif [ -r "$nic/address" ]; then
            read -r nic_address <"$nic/address"
        fi
        if [ "$nic_address" = "$1" ]; then
            printf '%s\n' "${nic##*/}"
            return 0
        fi
    done
    printf '%s\n' "$1"
}
{% for mac in macs %}
nic_{{ mac.digits | sh }}=$(nic_with {{ mac.address }})
{% endfor %}

{% endif %}
network_bridges={{ bridges | string }}
network_interfaces={{ interface_names | string }}
network_nics={{ own_nics | string }}
network_peers={{ peers | string }}

# The desired running network, as the commands that would create it.
network_state={{ state | lines }}
