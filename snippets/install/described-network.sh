# --- The described network. A node script would refuse it, or lose the connection, only after the installation.
# A described value is "-" if it is unspecified. $records is the running network, see list_network_records.

# list_address_differences PREFIX GATEWAY
list_address_differences() {
    wanted_prefix=$1 wanted_gateway=$2
    prefix=$(say "$records" | sed -n "s,^address [^ ]* $address/\([0-9]*\).*,\1,p")
    if differs_from_description "$wanted_prefix" "$prefix"; then
        say "The described address is $address/$wanted_prefix, but the server has $address/$prefix."
    fi
    gateway=$(say "$records" | awk '$1 == "gateway" && $3 !~ /:/ { print $3 }')
    if differs_from_description "$wanted_gateway" "$gateway"; then
        say "The described gateway is $wanted_gateway, but the server uses $gateway."
    fi
}

# differs_from_description DESCRIBED PRESENT: returns whether both values exist, and differ.
differs_from_description() {
    [ "$1" != '-' ] && [ -n "$2" ] && [ "$1" != "$2" ]
}

# list_nic_differences NICS MAIN-NICS: both are separated by commas. The main ones carry the address.
list_nic_differences() {
    wanted_nics=$1 wanted_main_nics=$2
    for nic in $(split_described_list "$wanted_nics"); do
        if [ -z "$(find_described_nics "$nic")" ] && [ ! -e "/sys/class/net/$nic" ]; then
            say "The described NIC $nic does not exist."
        fi
    done
    holder=$(list_holders address "$address")
    [ "$wanted_main_nics" != '-' ] || return 0
    if ! find_described_nics "$wanted_main_nics" | grep -q -x -F -e "$holder"; then
        say "The address $address is described on $wanted_main_nics, but the server has it on $holder."
    fi
}

# find_described_nics NAME|MAC,...: prints the names of those that exist.
find_described_nics() {
    say "$records" | awk -v wanted=",$1," '
        $1 == "nic" && (index(wanted, "," $2 ",") || index(wanted, "," $3 ",")) { print $2 }'
}

split_described_list() {
    [ "$1" = '-' ] || say "$1" | tr , ' '
}
