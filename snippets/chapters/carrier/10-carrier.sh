# ---------------------------------------------------------------------------
# The cables of the described NICs.
# CHAPTER carrier {{ digest }}

# expect_carriers NIC...: fails verify for each of these NICs that has no carrier.
expect_carriers() {
    if [ "$call $phase" != 'verify want' ]; then return 0; fi
    for carrier_nic in "$@"; do
        # expect_bond_ports reports these.
        if [ -e "/sys/class/net/$carrier_nic/bonding_slave" ]; then continue; fi
        expect {{ check("net.carrier", nic=v("$carrier_nic")) }} 0 {{ m("net.carrier_do", nic=v("$carrier_nic")) }} \
            within 5 has_carrier "$carrier_nic"
    done
}

# has_carrier NIC: returns false if the NIC is up without a carrier. The kernel cannot tell for one that is down, which
# is a difference from the described network instead (carrier_show in net-sysfs.c).
has_carrier() {
    [ "$(cat "/sys/class/net/$1/carrier" 2>/dev/null)" != 0 ]
}
