# ---------------------------------------------------------------------------
# DNS servers that the description specifies.
# CHAPTER nameservers a31099b72e71a2f79ae0797c5f525bf53f8cf44e60a0462db5be02498fb186d3

# uses_nameserver ADDRESS: returns whether /etc/resolv.conf lists this DNS server.
uses_nameserver() {
    grep -q -s -E -e "^[[:blank:]]*nameserver[[:blank:]]+$1([[:blank:]]|\$)" /etc/resolv.conf
}

# takes_nameservers ADDRESS...: returns whether these DNS servers are in /etc/resolv.conf, or resolvconf will put them
# there. It sets $servers_lack if one of them is missing now.
takes_nameservers() {
    for name_server in "$@"; do
        uses_nameserver "$name_server" || servers_lack=yes
    done
    [ -z "${servers_lack:-}" ] || has_resolvconf
}

