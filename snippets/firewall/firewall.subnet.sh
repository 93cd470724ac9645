# --- The node's subnet, which Proxmox VE admits to SSH and the web interface unless the alias local_network exists

# need_no_public_subnet TRUSTED NODES [unless-off]: requires that this subnet is within one of the TRUSTED networks.
# An IPv4 subnet counts only on these NODES: the build has tested those of the others.
need_no_public_subnet() {
    if [ "$phase" != need ]; then return 0; fi
    read_firewall_state
    if [ "${3:-}" = unless-off ] && [ "$enabled" = 0 ]; then return 0; fi
    read_detected_network
    own_subnet=$detected_network
    case $own_subnet in
        *:*) ;;
        *) if ! is_word "$node" "$2"; then return 0; fi ;;
    esac
    if is_trusted_subnet "$own_subnet" "$1"; then return 0; fi
    own_address=$(get_detected_address "$node")
    need {{ check("firewall.public_subnet", subnet=v("$own_subnet")) }} \
        {{ m("firewall.public_subnet_do", subnet=v("$own_subnet"), address=v("$own_address")) }} \
        has_local_network_alias
}

# is_trusted_subnet SUBNET NETWORKS: returns whether SUBNET is a single address, or within one of the networks.
is_trusted_subnet() {
    awk -v Subnet="$1" -v Networks="$2" "$awk_addresses"'
        function get_prefix(cidr) { return substr(cidr, index(cidr, "/") + 1) + 0 }
        BEGIN {
            if (Subnet == "" || get_prefix(Subnet) == (is_ipv6(Subnet) ? 128 : 32)) exit 0
            for (i = split(Networks, networks, " "); i > 0; i--)
                if (get_prefix(networks[i]) <= get_prefix(Subnet) && is_in_network(strip_prefix(Subnet), networks[i]))
                    exit 0
            exit 1
        }'
}

# has_local_network_alias: returns whether cluster.fw has that alias. Proxmox VE ignores the case of its name.
has_local_network_alias() {
    print_section firewall/cluster.fw '[ALIASES]' | grep -q -i '^local_network '
}
