# ---------------------------------------------------------------------------
# Name servers that the description states.
# CHAPTER nameservers {{ digest }}

# uses_nameserver ADDRESS: this node asks it for names.
uses_nameserver() {
    grep -q -s -E -e "^[[:blank:]]*nameserver[[:blank:]]+$1([[:blank:]]|\$)" /etc/resolv.conf
}

# takes_nameservers ADDRESS...: they are in /etc/resolv.conf, or resolvconf's hook hands it dns-nameservers in a switch.
takes_nameservers() {
    for name_server in "$@"; do
        uses_nameserver "$name_server" || servers_lack=yes
    done
    [ -z "${servers_lack:-}" ] || { ls /etc/network/if-up.d/*resolvconf* && command -v resolvconf; } >/dev/null 2>&1
}
