# ---------------------------------------------------------------------------
# The cables of the described NICs.
# CHAPTER carrier 95df7fdcde68b95ed7a82a39076ea2885a3356806422f793ab37b01f5f25fe46

# expect_carriers NIC...: fails verify for each of these NICs that has no carrier.
expect_carriers() {
    if [ "$call $phase" != 'verify want' ]; then return 0; fi
    for carrier_nic in "$@"; do
        # expect_bond_ports reports these.
        if [ -e "/sys/class/net/$carrier_nic/bonding_slave" ]; then continue; fi
        expect --fault "net.carrier|nic=$carrier_nic" "NIC $carrier_nic has no carrier" \
        "NIC $carrier_nic has a carrier" 0 "Check the cable and the switch port. See: ip link show $carrier_nic. If the NIC is not in use, remove it from the description." \
            within 5 has_carrier "$carrier_nic"
    done
}

# has_carrier NIC: returns false if the NIC is up without a carrier. The kernel cannot tell for one that is down, which
# is a difference from the described network instead (carrier_show in net-sysfs.c).
has_carrier() {
    [ "$(cat "/sys/class/net/$1/carrier" 2>/dev/null)" != 0 ]
}

