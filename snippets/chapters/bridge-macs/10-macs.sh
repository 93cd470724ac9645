# ---------------------------------------------------------------------------
# MAC addresses of bridges, on systems where udev assigns them.
# CHAPTER bridge-macs {{ digest }}

# want_macs_of_ports: ensures that a new bridge uses the MAC address of its port. A bridge that is in use keeps its
# address. Otherwise udev would generate one (99-default.link, since systemd 242), which port security, DHCP
# reservations and hosting providers reject.
want_macs_of_ports() {
    udev_version=$(udevadm --version 2>/dev/null)
    udev_version=${udev_version%%[!0-9]*}
    if [ "${udev_version:-0}" -lt 242 ]; then return 0; fi
    for made in $network_bridges; do
        link_file=/etc/systemd/network/90-$made.link
        # The ALT installer leaves a bridge without ports, whose address nothing depends on yet.
        if [ ! -e "$link_file" ] && ls "/sys/class/net/$made"/brif/* >/dev/null 2>&1; then continue; fi
        want_file "$link_file" <<END
[Match]
OriginalName=$made

[Link]
MACAddressPolicy=none
END
    done
}
