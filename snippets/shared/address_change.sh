# A new address for a cluster member: what still uses the old one, and how far change.sh has got.

# read_address_record NODE: prints the line "OLD NEW" while change.sh changes the member's address. The line "changed"
# follows once the node works with the new one.
read_address_record() {
    query_file "/etc/pve/nodes/$1/pvegen-address"
}

# resolve_host HOST: prints the addresses of a host name, or HOST itself if it is an address.
resolve_host() {
    case $1 in
        *:*) echo "$1" ;;
        *[!0-9.]*) getent ahosts "$1" | awk '!seen[$1]++ { print $1 }' ;;
        *) echo "$1" ;;
    esac
}

# is_in_ipv4_network ADDRESS NETWORK[/LENGTH]: returns whether the network contains the address.
is_in_ipv4_network() {
    awk -v address="$1" -v network="$2" '
        function get_prefix(text, bits,    octet, number) {
            split(text, octet, "[.]")
            number = ((octet[1] * 256 + octet[2]) * 256 + octet[3]) * 256 + octet[4]
            for (bits += 0; bits < 32; bits++) number = int(number / 2)
            return number
        }
        BEGIN {
            if (split(network, part, "/") == 1) part[2] = 32
            exit part[1] !~ /^[0-9]+[.][0-9]+[.][0-9]+[.][0-9]+$/ ||
                get_prefix(address, part[2]) != get_prefix(part[1], part[2])
        }'
}

# list_address_users NODE OLD NEW: prints each setting of corosync or Ceph that uses the member's old IPv4 address.
list_address_users() {
    print_corosync_links </etc/pve/corosync.conf | while read -r _ used_link used_host; do
        if [ "$used_host" = "$1" ] || is_changing_host "$used_host" "$2" "$3"; then
            echo "corosync link $used_link ($used_host)"
        fi
    done
    list_ceph_hosts | while read -r used_key used_host; do
        if is_in_ipv4_network "$2" "$used_host" || is_changing_host "${used_host%/*}" "$2" "$3"; then
            echo "Ceph $used_key ($used_host)"
        fi
    done
}

# is_changing_host HOST OLD NEW: returns whether HOST is the old address, or a name for either address. A daemon has
# resolved its names at its start, and DNS or /etc/hosts may have changed since.
is_changing_host() {
    [ "$1" != "$3" ] && resolve_host "$1" | grep -q -x -F -e "$2" -e "$3"
}

# list_ceph_hosts: prints "KEY HOST" for each IPv4 address, IPv4 network and host name in ceph.conf. A daemon binds to
# an address in the public or cluster network (pick_addresses in Ceph's pick_address.cc).
list_ceph_hosts() {
    read_ceph_conf | awk '
        $2 ~ /_(addr|addrv|host|network)$/ {
            count = split(substr($0, length($1 $2) + 3), hosts, /[ ,;]+/)
            for (i = 1; i <= count; i++) {
                gsub(/\[|\]|"|v[12]:/, "", hosts[i])
                sub(/:[0-9]+(\/[0-9]+)?$/, "", hosts[i])
                if (hosts[i] ~ /^[^:]+$/ && !seen[hosts[i]]++) print $2, hosts[i]
            }
        }'
}
