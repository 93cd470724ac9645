# ---------------------------------------------------------------------------
# VLANs of a node without "nic". Their parent may be a port of an undescribed bridge, and then stays in that bridge.
# CHAPTER vlan-parents {{ digest }}

# need_vlan_parent NAME UPPERS MTU: requires a wired NIC that is free, or a port of any bridge or of UPPERS; a bridge
# port must already have the MTU, unless that is empty. The bridge would inherit a new one.
need_vlan_parent() {
    if [ "$phase" != need ]; then return 0; fi
    parent_bridge=$(get_bridge_of_port "$1")
    need_interface "$1" "$2 $parent_bridge"
    if [ -z "$parent_bridge" ] || [ -z "$3" ]; then return 0; fi
    need {{ check("vlan.port_mtu", port=v("$1"), mtu=v("$3")) }} {{ m("vlan.port_mtu_do", bridge=v("$parent_bridge")) }} \
        grep -q -x -e "$3" "/sys/class/net/$1/mtu"
}

# need_vlan_beside_bridge PARENT ID [ADDRESS]: if PARENT is a bridge port, requires that the node does not use this VLAN
# on the bridge, and warns about guests that would. The bridge no longer gets its frames (__netif_receive_skb_core).
need_vlan_beside_bridge() {
    if [ "$phase" != need ]; then return 0; fi
    parent_bridge=$(get_bridge_of_port "$1")
    if [ -z "$parent_bridge" ]; then return 0; fi
    if grep -q -s -E -e "[|] +$2 +[|] +$parent_bridge\$" /proc/net/vlan/config; then
        need_failed {{ fault("vlan.on_bridge", id=v("$2"), port=v("$1"), bridge=v("$parent_bridge")) }} \
            {{ m("vlan.on_bridge_do", bridge=v("$parent_bridge")) }}
    elif [ "$call" = verify ]; then
        return 0
    elif ! grep -q -s -x -e 1 "/sys/class/net/$parent_bridge/bridge/vlan_filtering"; then
        [ -z "${3:-}" ] || note_warning {{ m("vlan.guest_tag", id=v("$2"), bridge=v("$parent_bridge"), address=v("$3")) }}
    elif bridge vlan show dev "$1" | grep -q -E -e "[[:blank:]]$2( |\$)"; then
        note_warning {{ m("vlan.not_for_guests", id=v("$2"), port=v("$1"), bridge=v("$parent_bridge")) }}
    fi
}

# get_bridge_of_port NAME: prints the bridge that the interface is a port of, if there is one.
get_bridge_of_port() {
    readlink "/sys/class/net/$1/brport/bridge" | sed 's|.*/||'
}
