# ---------------------------------------------------------------------------
# Reading corosync.conf.
# CHAPTER corosync-conf 97e8cd3dcefc1537673b60b36848a1fe0f47f8452a657b63bd9a2f16c136d53b

# print_corosync_links <COROSYNC.CONF: prints "NODE NUMBER ADDRESS" for each link of each node, by link number. ADDRESS
# may be a host name. A node without a name is known by its first link (parse_conf in PVE::Corosync).
print_corosync_links() {
    awk '
        /^[ \t]*#/ { next }
        { sub(/\r$/, ""); sub(/:/, " ") }
        $1 == "name" { name = $2 }
        $1 ~ /^ring[0-7]_addr$/ { address[substr($1, 5, 1)] = $2 }
        $1 ~ /^[}]/ {
            for (link = 0; link < 8; link++)
                if (link in address) print (name != "" ? name : address[0]), link, address[link]
            name = ""
            split("", address)
        }'
}

