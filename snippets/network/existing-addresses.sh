# ---------------------------------------------------------------------------
# Addresses that the node must already have, because the script does not manage their interfaces.
# CHAPTER existing-addresses {{ digest }}

# need_address ADDRESS/PREFIX address|address6|addresses: requires that an interface that is up has this address. The
# second argument is its key in the description, which selects the advice.
need_address() {
    if [ "$phase" = want ]; then return 0; fi
    present_addresses=$(list_addresses)
    case $2 in
        addresses) address_advice={{ m("address.extra_do", address=v("$1")) }} ;;
        *) address_advice={{ m("address.present_do", key=v("$2")) }} ;;
    esac
    need {{ check("address.present", address=v("$1")) }} \
        {{ m("address.found", found=v("${present_addresses:--}")) }}" $address_advice" is_word "$1" "$present_addresses"
}

# need_address_elsewhere ADDRESS INTERFACE...: requires that the address is on none of these described interfaces. The
# script could move or replace it.
need_address_elsewhere() {
    if [ "$phase" = want ]; then return 0; fi
    existing_address=$1 address_holder=''
    shift
    for holder in $(ip -o address show to "$existing_address" | awk '{ print $2 }'); do
        if is_word "$holder" "$*"; then address_holder=$holder; fi
    done
    need {{ check("address.elsewhere", address=v("$existing_address")) }} \
        {{ m("address.elsewhere_do", interface=v("$address_holder")) }} test -z "$address_holder"
}

# expect_network_at_boot UNIT...: reports a manual task unless one of these network services is enabled. Purging
# ifupdown disables the one that it shares with ifupdown2.
expect_network_at_boot() {
    if [ "$phase" != want ]; then return 0; fi
    installed_manager='' actual=''
    for network_service in "$@"; do
        require_unit_state "$network_service" # sets $unit, and its UnitFileState $unit_file and LoadState $unit_load
        # netplan's generator enables systemd-networkd at each boot.
        if [ "$unit" = systemd-networkd ] && [ "$unit_file" = enabled-runtime ]; then return 0; fi
        if [ "$unit_file" = enabled ]; then return 0; fi
        if [ "$unit_load" != not-found ]; then installed_manager=${installed_manager:-$unit}; fi
    done
    installed_manager=${installed_manager:-$1}
    leave_to_people {{ fault("address.not_at_boot") }} "$1" {{ m("address.enable_service") }} \
        {{ m("address.not_at_boot_do", unit=v("$installed_manager")) }} false
}

# list_addresses: prints the global addresses of all interfaces that are up, with their prefix lengths, on one line.
list_addresses() {
    # A point-to-point address is shown as "ADDRESS peer PEER/PREFIX". A duplicate IPv6 address is marked "dadfailed".
    ip -o address show up scope global | awk '
        $3 !~ /^inet6?$/ || / dadfailed / { next }
        { printf "%s%s%s", separator, $4, ($5 == "peer" ? substr($6, index($6, "/")) : ""); separator = " " }'
}
