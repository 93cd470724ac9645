# need_interface NAME UPPERS: a wired interface that nothing but our own bridges and bonds uses.
need_interface() {
    { [ "$phase" = need ] && nics=$(cd /sys/class/net && echo *); } || return 0
    need {{ m("need.nic", nic=v("$1")) }} {{ m("need.nic_do", nics=v("$nics")) }} test -d "/sys/class/net/$1"
    [ ! -d "/sys/class/net/$1/wireless" ] || need {{ m("need.nic_wired", nic=v("$1")) }} {{ m("need.nic_wired_do") }} false
    need_free "$1" "$2"
}

# need_free NAME UPPERS: if it is in a bridge or bond, now or after the next boot, that is one of these.
need_free() {
    if [ "$phase" = want ]; then return 0; fi
    master_now=$(readlink "/sys/class/net/$1/master")
    master_now=${master_now##*/}
    for nic_master in $master_now $(what_boots | sed -n "/ $master_now\$/d; s/^ip link set $1 master //p"); do
        need {{ m("need.nic_free", nic=v("$1")) }} {{ m("need.nic_free_do", nic=v("$1"), upper=v("$nic_master")) }} is_word "$nic_master" "$2"
    done
}
