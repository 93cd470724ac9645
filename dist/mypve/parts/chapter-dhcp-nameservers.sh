# ---------------------------------------------------------------------------
# DNS servers that the description does not specify.
# CHAPTER dhcp-nameservers d251d8daa1a4209d2b679ec03bd698e0135dc79f47cb23b6c35cc4b6112d25e0

# need_name_servers: requires that the DNS servers do not come from DHCP. The lease is dropped when a static gateway
# is set.
need_name_servers() {
    if [ "$phase" != need ] || [ -n "$overwrite" ] || ! does_network_differ; then return 0; fi
    case $network_state in *' route add default '*) ;; *) return 0 ;; esac
    # resolvconf stores the servers from a DHCP client as eth0.dhclient or eth0.dhcp.
    lent=$(sed -n 's/^nameserver //p' /run/resolvconf/interface*/*.dhc* 2>/dev/null | sort -u | paste -s -d ' ' -)
    [ -z "$lent" ] || need_failed --fault "net.servers_lent|servers=$lent" "the DNS servers $lent come from DHCP, and would be lost with the lease" "Add them to [network] in the description: nameservers = [\"...\"]. To continue without DNS servers: sh $again apply --overwrite"
}

