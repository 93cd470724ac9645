# Whether a machine is running. One that is cut off from its cluster still runs its guests, so silence must be certain.

# does_machine_respond HOST: returns whether it responds to ping, to SSH, or to ARP, which firewalls let pass.
does_machine_respond() {
    machine_address=$(resolve_host "$1" | sed -n 1p)
    # The entry of a machine that was just powered off stays valid for up to 45 seconds (base_reachable_time in arp(7)).
    if [ -n "$machine_address" ]; then run_query ip neighbour flush to "$machine_address"; fi
    # Proxmox VE does not depend on ping.
    if command -v ping >/dev/null && run_query ping -c 1 -W 2 "$1" >/dev/null; then return 0; fi
    if run_query ssh-keyscan -T 3 "$1" | grep -q .; then return 0; fi
    case $(get_neighbour_state "$machine_address") in
        REACHABLE) return 0 ;;
        FAILED | INCOMPLETE) return 1 ;;
        *) ;;
    esac
    # Behind a router, SSH alone is not enough, so a missing ping is a failed query.
    ! command -v ping >/dev/null && run_query ping "$1"
}

# get_neighbour_state ADDRESS: prints the state of its entry in the neighbour table. It prints nothing if the default
# gateway has responded in its place (proxy ARP).
get_neighbour_state() {
    [ -n "$1" ] || return 0
    gateway_macs=$(for default_gateway in $(run_query ip route show default | awk '$2 == "via" { print $3 }'); do
        if [ "$default_gateway" != "$1" ]; then run_query ip neighbour show to "$default_gateway"; fi
    done | awk '$4 == "lladdr" { printf "%s ", $5 }')
    run_query ip neighbour show to "$1" | awk -v gateways=" $gateway_macs" '
        $4 == "lladdr" && index(gateways, " " $5 " ") { next }
        state != "REACHABLE" { state = $NF }
        END { print state }'
}
