# ---------------------------------------------------------------------------
# Whether this is the machine that is described.
# CHAPTER machine {{ digest }}

# need_mac ADDRESS NIC...: one of these NICs has this hardware address by itself; in a bond all go by the bond's.
need_mac() {
    mac=$1
    shift
    macs=''
    for nic in "$@"; do
        nic_mac=$(cat "/sys/class/net/$nic/bonding_slave/perm_hwaddr" 2>/dev/null)
        macs="$macs ${nic_mac:-$(cat "/sys/class/net/$nic/address" 2>/dev/null)}"
    done
    macs=${macs# }
    need {{ check("need.mac", nics=v("$*"), mac=v("$mac"), found=v("${macs:--}")) }} {{ m("need.mac_do", mac=v("$mac"), node=v("$node")) }} is_word "$mac" "$macs"
}

# need_machine_id ID: this is that machine, and no copy of it that got an id of its own.
need_machine_id() {
    machine_id=$(cat /etc/machine-id 2>/dev/null)
    need {{ check("need.machine_id", id=v("$1"), found=v("${machine_id:--}")) }} {{ m("need.machine_id_do", node=v("$node")) }} test "$machine_id" = "$1"
}
