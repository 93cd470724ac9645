# format_link_file NAME MATCH: prints a systemd link file that pins the name of a NIC, and the alternative names that
# udev has given it. The network configuration may use either. Fails if those names cannot be read.
# AlternativeNamesPolicy would derive them from the slot at each boot. A moved NIC could then take the pinned name of
# another one, whose renaming would fail (rtnl_set_link_name in systemd).
format_link_file() {
    link_details=$(ip link show dev "$1") || return 1
    printf '%s\n' '[Match]' "$2" 'Type=ether' '' '[Link]' "Name=$1"
    printf '%s\n' "$link_details" | sed -n 's/^ *altname \(en[[:alnum:]]*\)$/AlternativeName=\1/p' | sort
}
