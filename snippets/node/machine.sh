# ---------------------------------------------------------------------------
# Checks of the machine's identity.
# CHAPTER machine {{ digest }}

# need_mac ADDRESS NIC...: requires that one of these NICs has this permanent MAC address. In a bond, all NICs use the
# bond's address.
need_mac() {
    mac=$1
    shift
    # Without nic in the description, any interface may have the address.
    if [ "$#" = 0 ]; then
        for nic in /sys/class/net/*; do set -- "$@" "${nic##*/}"; done
    fi
    macs=''
    for nic in "$@"; do
        nic_mac=$(cat "/sys/class/net/$nic/bonding_slave/perm_hwaddr" 2>/dev/null)
        macs="$macs ${nic_mac:-$(cat "/sys/class/net/$nic/address" 2>/dev/null)}"
    done
    macs=${macs# }
    need {{ check("need.mac", nics=v("$*"), mac=v("$mac"), found=v("${macs:--}")) }} {{ m("need.mac_do", mac=v("$mac"), node=v("$node")) }} is_word "$mac" "$macs"
}

# need_machine_id ID: requires that the machine has this ID. Another ID is shown only in part, because it salts the
# checksums of plans.
need_machine_id() {
    machine_id=$(cat /etc/machine-id 2>/dev/null)
    shown_id=$machine_id
    if [ "$machine_id" != "$1" ] && has_machine_id; then shown_id=$(printf '%.8s...' "$machine_id"); fi
    need {{ check("need.machine_id", id=v("$1"), found=v("${shown_id:--}")) }} {{ m("need.machine_id_do", node=v("$node")) }} test "$machine_id" = "$1"
}
