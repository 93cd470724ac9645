# ---------------------------------------------------------------------------
# DNS servers that the description does not specify.
# CHAPTER dhcp-nameservers {{ digest }}

# need_name_servers: requires that the DNS servers do not come from DHCP. The lease is dropped when a static gateway
# is set.
need_name_servers() {
    if [ "$phase" != need ] || [ -n "$overwrite" ] || ! does_network_differ; then return 0; fi
    case $network_state in *' route add default '*) ;; *) return 0 ;; esac
    # resolvconf stores the servers from a DHCP client as eth0.dhclient or eth0.dhcp.
    lent=$(sed -n 's/^nameserver //p' /run/resolvconf/interface*/*.dhc* 2>/dev/null | sort -u | paste -s -d ' ' -)
    [ -z "$lent" ] || need_failed {{ fault("net.servers_lent", servers=v("$lent")) }} {{ m("net.servers_lent_do", again=v("$again")) }}
}
