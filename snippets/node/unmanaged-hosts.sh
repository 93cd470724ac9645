# ---------------------------------------------------------------------------
# An /etc/hosts that the administrator manages.
# CHAPTER unmanaged-hosts {{ digest }}
{!# The functions only test the file. Their input lines are "ADDRESS FQDN SHORT-NAME". #!}

# need_no_other_hosts_entry NAME ADDRESS: requires that /etc/hosts gives this node no other address.
need_no_other_hosts_entry() {
    need {{ check("names.not_other", name=v("$1"), address=v("$2")) }} {{ m("names.not_other_do") }} hosts_agree "$2"
}

# need_own_hosts_entry ADDRESS FQDN: requires that this node's entry in /etc/hosts, if any, resolves in both directions.
# This applies only outside a cluster.
need_own_hosts_entry() {
    if [ "$phase" != need ] || [ "$call" = verify ] || is_member; then return 0; fi
    # Another address has already failed the requirement above.
    if ! is_in_hosts || ! hosts_agree "$1"; then return 0; fi
    need {{ check("names.resolves", name=v("$node"), address=v("$1")) }} \
        {{ m("names.own_entry_do", entry=v("$1 $2 $node")) }} resolves "$node" "$1" "$2"
}

# hosts_agree ADDRESS: returns whether the node's name resolves to this address, or is not in /etc/hosts. DNS may be set
# up later.
hosts_agree() {
    if ! is_in_hosts; then return 0; fi
    getent ahosts "$node" | grep -q -e "^$1 "
}

# need_no_foreign_hosts <<END: requires that /etc/hosts gives none of these nodes an address that cannot be its own.
need_no_foreign_hosts() {
    if [ "$phase" != need ]; then return 0; fi
    foreign_hosts=$(list_foreign_hosts)
    if [ -n "$foreign_hosts" ]; then
        need_failed {{ fault("names.foreign", entries=v("${foreign_hosts% }")) }} {{ m("names.foreign_do") }}
    fi
}

# tell_loopback_first: warns if the node's name resolves to a loopback address first. pmxcfs before 8.0.2 uses only the
# first address (lookup_node_ip).
tell_loopback_first() {
    if [ "$phase" != need ] || ! package_older pve-cluster 8.0.2; then return 0; fi
    first_address=$(getent ahosts "$node" | awk 'NR == 1 { print $1 }')
    case $first_address in 127.* | ::1) note "also: "{{ m("names.loopback", name=v("$node"), address=v("$first_address")) }} ;; esac
}

# expect_other_names <<END: tests that the other nodes' names resolve correctly, if at all. A join goes by address, and
# afterwards Proxmox VE takes their addresses from pmxcfs (remote_node_ip in PVE::Cluster).
expect_other_names() {
    if [ "$phase" != want ] || [ "$call" = check ]; then return 0; fi
    while read -r host_address host_fqdn host_name && [ -n "$host_name" ]; do
        if ! is_name_required "$host_name" "$host_fqdn" && ! getent ahosts "$host_name" >/dev/null; then
            if [ "$call" = verify ]; then note "also: "{{ m("names.unresolved", name=v("$host_name")) }}; fi
            continue
        fi
        expect_names <<END
$host_address $host_fqdn $host_name
END
    done
}

# is_name_required NAME FQDN: returns whether the name must resolve, because corosync.conf uses it as a link address.
# Before a join, judge_member tests those names.
is_name_required() {
    is_member && print_corosync_links <"$member_file" | cut -d ' ' -f 3 | grep -q -i -x -F -e "$1" -e "$2"
}
