# ---------------------------------------------------------------------------
# Described addresses on an interface that may use DHCP.
# CHAPTER dhcp-conflicts {{ digest }}

# need_leases_alone: requires that no interface gets a described address beside a DHCP lease. The lease would be
# dropped, or the boot would wait for one that never comes.
need_leases_alone() {
    if [ "$phase" = want ] || ! does_network_differ; then return 0; fi
    leased=$(print_leased_interfaces)
    [ -z "$leased" ] || need_failed {{ fault("net.leased", name=v("$leased")) }} {{ m("net.leased_do") }}
}

{% if manager == "etcnet" %}
# print_leased_interfaces: prints the interfaces that would have described addresses beside a DHCP lease. etcnet
# gives an interface either a lease or static addresses (config-ipv4, config-ipv6).
print_leased_interfaces() {
    new_network leases
}
{% else %}
# print_leased_interfaces: prints the interfaces that would have a described IPv6 address beside a DHCP lease.
# ifupdown2 would ask for an IPv6 lease, too (_up in addons/dhcp.py).
print_leased_interfaces() {
    [ -n "${is_classic:-}" ] || new_network leases
}
{% endif %}
