# ---------------------------------------------------------------------------
# Described IPv6 addresses, with ifupdown.
# CHAPTER ipv6 {{ digest }}

# need_ipv6_on: requires that IPv6 is enabled on each interface that gets an IPv6 address. That includes an interface
# whose address moves, but not a bridge port, which never has IPv6 (_add_ports in addons/bridge.py).
need_ipv6_on() {
    if [ "$phase" = want ]; then return 0; fi
    turned_off=$(printf '%s\n' "$network_lacks" | sed -n 's/^ip address add [^ ]*:[^ ]* dev \([^ ]*\).*/\1/p' |
        while read -r taker; do
            if [ -e "/sys/class/net/$taker" ]; then is_off=$taker; else is_off=default; fi
            for name in "$is_off" $(new_network moves | sed -n "s/:$taker\$//p"); do
                if [ -e "/sys/class/net/$name/master" ]; then continue; fi
                grep -s -l -x 1 "/proc/sys/net/ipv6/conf/$name/disable_ipv6"
            done
        done)
    [ -z "$turned_off" ] || need_failed {{ fault("net.no_ipv6", files=v("$turned_off")) }} {{ m("net.no_ipv6_do") }}
}
