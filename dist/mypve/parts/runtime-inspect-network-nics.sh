# need_interface NAME UPPERS: requires a wired NIC that is a port of no bridge or bond except UPPERS.
need_interface() {
    if [ "$phase" != need ]; then return 0; fi
    nics=$(cd /sys/class/net && echo *) || return 0
    need --fault "need.nic|nic=$1" "interface $1 does not exist" \
        "interface $1 exists" "Correct the name in the description and build again. If the other nodes do have that NIC, give this one its own nic, bond or bridge in its [[node]] table. This node has: $nics. To see their alternative names: ip link" test -d "/sys/class/net/$1"
    [ ! -d "/sys/class/net/$1/wireless" ] || need --fault "need.nic_wired|nic=$1" "interface $1 is wireless" \
        "interface $1 is not wireless" 'A wireless interface cannot be a bridge port. Use a wired one.' false
    need_free "$1" "$2"
}

# need_free NAME UPPERS: requires that NAME is a port of no bridge or bond except UPPERS.
need_free() {
    if [ "$phase" = want ] || [ ! -e "/sys/class/net/$1/master" ]; then return 0; fi
    nic_master=$(readlink "/sys/class/net/$1/master")
    nic_master=${nic_master##*/}
    nic_advice="The interface is a port of $nic_master. Remove it from $nic_master, also in the network configuration files, or correct the description."
    if ! is_word "$nic_master" "$2" && carries_address "$nic_master"; then
        nic_advice="The interface is a port of $nic_master, and the node is reached through it. Use another interface in the description, or describe $nic_master too (for the main bridge: the keys nic and bridge_name)."
    fi
    need --fault "need.nic_free|nic=$1" "interface $1 belongs to another bridge or bond" \
        "interface $1 belongs to no other bridge or bond" "$nic_advice" is_word "$nic_master" "$2"
}

# carries_address NAME: returns whether this interface, or one on top of it, has an address of the node.
carries_address() {
    if ip -o address show dev "$1" scope global | grep -q -e ' inet'; then return 0; fi
    for upper_link in "/sys/class/net/$1"/upper_*; do
        if [ -e "$upper_link" ] && (carries_address "${upper_link##*/upper_}"); then return 0; fi
    done
    return 1
}

