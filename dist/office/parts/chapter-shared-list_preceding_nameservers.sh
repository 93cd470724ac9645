# ---------------------------------------------------------------------------
# CHAPTER shared-list_preceding_nameservers ee2428c487ca2137ca3fa318c43f99d26b4f021f72c3c8b68d0696e19b4e346c

# list_preceding_nameservers SERVERS: reads a resolv.conf file, and prints the servers that are queried too early if
# SERVERS should come first, in this order.
list_preceding_nameservers() {
    awk -v servers="$1" '
        BEGIN { count = split(servers, server, " ") }
        $1 != "nameserver" || matched == count || seen[$2]++ { next }
        $2 == server[matched + 1] { matched++; next }
        { print $2 }'
}

