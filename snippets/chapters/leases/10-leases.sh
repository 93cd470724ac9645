# ---------------------------------------------------------------------------
# Addresses that the description states, where an interface may have one by DHCP.
# CHAPTER leases {{ digest }}

# need_leases_alone: no lease ends, or is waited for in vain, because of a described address beside it.
need_leases_alone() {
    if [ "$phase" = want ] || [ -z "$network_differs$network_lacks" ]; then return 0; fi
    leased=$(beside_leases)
    [ -z "$leased" ] || need_failed {{ fault("net.leased", name=v("$leased")) }} {{ m("net.leased_do") }}
}

{% if manager == "etcnet" %}
# beside_leases: prints whose lease has described addresses beside it: etcnet gives an interface the one or the other
# (config-ipv4).
beside_leases() {
    {
        printf '%s\n' "${files_text:-}" | grep /options:
        network_file
    } | awk -F / '
        $2 ~ /^options:BOOTPROTO=.?(dhcp|ipv4ll).?$/ { is_leased[$1] }
        $2 ~ /^ipv4address:[0-9]/ { has_more[$1] }
        END { for (name in has_more) if (name in is_leased) print name }'
}
{% else %}
# beside_leases: prints whose lease has a described address of IPv6 beside it: ifupdown2 would ask for a lease of that,
# too (_up in addons/dhcp.py).
beside_leases() {
    [ -n "${is_classic:-}" ] || printf '%s\n=\n%s\n' "${interfaces:-}" "${described_lines:-}" | awk '
        $1 == "=" { is_described = 1 }
        $1 == "iface" { name = $2 }
        $1 == "iface" && $3 != "inet6" && $4 ~ /^dhcp/ { is_leased[name] }
        $1 == "address" && is_described { has_more[name] }
        END { for (name in has_more) if (name in is_leased) print name }'
}
{% endif %}
