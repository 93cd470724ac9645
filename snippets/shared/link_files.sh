# format_link_file NAME MATCH: prints a systemd link file that pins the name of a NIC. The policy keeps the alternative
# names that 99-default.link would have set.
format_link_file() {
    printf '%s\n' '[Match]' "$2" 'Type=ether' '' '[Link]' "Name=$1" 'AlternativeNamesPolicy=database onboard slot path'
}
