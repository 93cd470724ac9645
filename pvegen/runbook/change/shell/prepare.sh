# The step "prepare" admits a member's NEW address in the firewall, and writes the record "OLD NEW" for the later steps.
# $host is this node, and $folder has its script. $asked is empty while the steps are only listed.

# has_changed_address NODE NEW: succeeds if the cluster has this address for the node, and the node has finished.
has_changed_address() {
    [ "$(get_member_address "$1")" = "$2" ] || return 1
    # The record ends with NEW until the step "readdress" appends "changed".
    case $(read_address_record "$1") in *" $2") return 1 ;; *) ;; esac
}

# is_own_address ADDRESS: succeeds if an interface of this node has it.
is_own_address() {
    [ -n "$(run_query ip -o address show to "$1")" ]
}

is_firewall_enabled() {
    print_section firewall/cluster.fw '[OPTIONS]' | grep -q -i '^enable: *[1-9]'
}

# is_in_ip_set SET ENTRY
is_in_ip_set() {
    print_section firewall/cluster.fw "[IPSET $1]" | grep -q -x -F -e "$2" -e "$2/32"
}

# get_members_ip_set: prints the IP set that admits the members. A described firewall has its own.
get_members_ip_set() {
    if [ -n "$(print_section firewall/cluster.fw '[IPSET pvegen]')" ]; then echo pvegen; else echo management; fi
}

# has_implicit_management_set: succeeds if a new IP set "management" could lock out the nodes' subnet. proxmox-firewall
# before 1.2.0 admits that subnet only while there is no such set (create_management_ipset in firewall.rs).
has_implicit_management_set() {
    is_firewall_enabled && [ "$(get_members_ip_set)" = management ] || return 1
    [ -z "$(print_section firewall/cluster.fw '[IPSET management]')" ] &&
        query_file /etc/pve/nodes/*/host.fw | grep -q -i -e '^[[:blank:]]*nftables: *1'
}

# get_trusted_subnet: prints the subnet that this node admits without a rule (local_network in PVE::Firewall), or nothing
# if the alias local_network replaces it.
get_trusted_subnet() {
    localnet=$(pve-firewall localnet) || return
    printf '%s\n' "$localnet" | sed -n '/ 127[.]/d; s/^using detected local_network: //p'
}

# add_to_ip_set SET ENTRY
add_to_ip_set() {
    [ -n "$(print_section firewall/cluster.fw "[IPSET $1]")" ] || run pvesh create /cluster/firewall/ipset --name "$1"
    is_in_ip_set "$1" "$2" || run pvesh create "/cluster/firewall/ipset/$1" --cidr "$2"
}

# is_done_prepare NODE OLD NEW script|manual: the last word says how the interface is configured.
is_done_prepare() {
    ! has_changed_address "$1" "$3" || return 0
    [ "$(read_address_record "$1")" = "$2 $3" ] || return 1
    ! is_firewall_enabled || is_in_ip_set "$(get_members_ip_set)" "$3"
}

# list_blockers_prepare NODE OLD NEW: prints what must be done first.
list_blockers_prepare() {
    others=$(list_offline_nodes '')
    [ -z "$others" ] || echo "Offline: ${others% }. Start them first, because all nodes must learn the new address."
    has_quorum || echo 'There is no quorum. See: pvecm status'
    case $(get_member_address "$1") in
        '' | "$2" | "$3") ;;
        *) echo "$1 has the address $(get_member_address "$1"), but this script expects $2. Write the runbook again." ;;
    esac
    print_corosync_links <"$conf" | while read -r _ _ link_host; do
        [ -n "$(resolve_host "$link_host")" ] || echo "corosync.conf has the name $link_host. Make it resolve on $host."
    done
    users=$(list_address_users "$1" "$2" "$3" | sed 's/^/  /')
    [ -z "$users" ] || printf '%s\n' "$1 cannot change its address in place, because $2 is used by:" "$users" \
        "Move these to another network first, or reinstall the node: pvegen diff --runbook change --replaced $1"
    for network in $(list_transfer_networks); do
        ! is_in_ipv4_network "$2" "$network" || is_in_ipv4_network "$3" "$network" ||
            echo "$1 would leave the migration or replication network $network. Change or unset it: Datacenter > Options"
    done
    if has_implicit_management_set && [ -z "$(get_trusted_subnet)" ]; then
        echo 'Create the IP set "management" with the networks of all administrators and nodes: Datacenter > Firewall > IPSet'
    fi
    if [ "$host" = "$1" ]; then
        grep -q -s -w -F -e "$3" "$folder/$1.sh" ||
            echo "$folder/$1.sh is missing, or lacks the new address. Copy the new one from pvegen build."
        is_own_address "$3" || ! does_machine_respond "$3" || echo "Another machine has the address $3. Free it first."
    elif [ -n "$asked" ]; then
        echo "This is $host; step $number must be run on $1."
    fi
}

# do_prepare NODE OLD NEW script|manual
do_prepare() {
    if [ "$4" = script ]; then
        run env "PVEGEN_NEW_ADDRESS=$3" sh "$folder/$1.sh" check --only bridge --text
        echo "That was a preview. Do not run apply yourself: a later step of $0 applies this network."
    fi
    if is_firewall_enabled; then
        # If the node leaves its subnet, the other nodes and the administrators there need an entry.
        subnet=$(get_trusted_subnet) || return
        if [ -n "$subnet" ] && { has_implicit_management_set || ! is_in_ipv4_network "$3" "$subnet"; }; then
            add_to_ip_set management "$subnet" || return
        fi
        add_to_ip_set "$(get_members_ip_set)" "$3" || return
    fi
    echo "$2 $3" >"/etc/pve/nodes/$1/pvegen-address"
}
