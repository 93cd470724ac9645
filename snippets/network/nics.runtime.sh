# need_interface NAME UPPERS: requires a wired NIC that is a port of no bridge or bond except UPPERS.
need_interface() {
    if [ "$phase" != need ]; then return 0; fi
    nics=$(cd /sys/class/net && echo *) || return 0
    need {{ check("need.nic", nic=v("$1")) }} {{ m("need.nic_do", nics=v("$nics")) }} test -d "/sys/class/net/$1"
    [ ! -d "/sys/class/net/$1/wireless" ] || need {{ check("need.nic_wired", nic=v("$1")) }} {{ m("need.nic_wired_do") }} false
    need_free "$1" "$2"
}

# need_free NAME UPPERS: requires that NAME is a port of no bridge or bond except UPPERS.
need_free() {
    if [ "$phase" = want ] || [ ! -e "/sys/class/net/$1/master" ]; then return 0; fi
    nic_master=$(readlink "/sys/class/net/$1/master")
    nic_master=${nic_master##*/}
    nic_advice={{ m("need.nic_free_do", nic=v("$1"), upper=v("$nic_master")) }}
    if ! is_word "$nic_master" "$2" && carries_address "$nic_master"; then
        nic_advice={{ m("need.nic_uplink_do", upper=v("$nic_master")) }}
    fi
    need {{ check("need.nic_free", nic=v("$1")) }} "$nic_advice" is_word "$nic_master" "$2"
}

# carries_address NAME: returns whether this interface, or one on top of it, has an address of the node.
carries_address() {
    if ip -o address show dev "$1" scope global | grep -q -e ' inet'; then return 0; fi
    for upper_link in "/sys/class/net/$1"/upper_*; do
        if [ -e "$upper_link" ] && (carries_address "${upper_link##*/upper_}"); then return 0; fi
    done
    return 1
}
