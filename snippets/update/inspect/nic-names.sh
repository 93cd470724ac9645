# nics: "NAME MAC" for each. Names such as eth0 are the kernel's to give, and those of virtual functions their NIC's.
nics() {
    for nic in /sys/class/net/*; do
        case ${nic##*/} in eth[0-9]*) continue ;; *) ;; esac
        if [ -e "$nic/device" ] && [ ! -e "$nic/device/physfn" ]; then
            say "${nic##*/} $(cat "$nic/bonding_slave/perm_hwaddr" 2>/dev/null || cat "$nic/address")"
        fi
    done
}

# link_of MAC: what systemd is told of that NIC.
link_of() {
    grep -h -s -i -A 9 -e "$1" /usr/local/lib/systemd/network/*.link /etc/systemd/network/*.link
}
