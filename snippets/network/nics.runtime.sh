# need_interface NAME UPPERS: requires a wired NIC that only our bridges and bonds use.
need_interface() {
    { [ "$phase" = need ] && nics=$(cd /sys/class/net && echo *); } || return 0
    need {{ check("need.nic", nic=v("$1")) }} {{ m("need.nic_do", nics=v("$nics")) }} test -d "/sys/class/net/$1"
    [ ! -d "/sys/class/net/$1/wireless" ] || need {{ check("need.nic_wired", nic=v("$1")) }} {{ m("need.nic_wired_do") }} false
    need_free "$1" "$2"
}

# need_free NAME UPPERS: requires that NAME is a port of no bridge or bond except UPPERS.
need_free() {
    if [ "$phase" = want ] || [ ! -e "/sys/class/net/$1/master" ]; then return 0; fi
    nic_master=$(readlink "/sys/class/net/$1/master")
    nic_master=${nic_master##*/}
    need {{ check("need.nic_free", nic=v("$1")) }} {{ m("need.nic_free_do", nic=v("$1"), upper=v("$nic_master")) }} is_word "$nic_master" "$2"
}
