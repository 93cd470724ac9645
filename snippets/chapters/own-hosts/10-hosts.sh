# ---------------------------------------------------------------------------
# An /etc/hosts that the description leaves to people.
# CHAPTER own-hosts {{ digest }}

# hosts_agree ADDRESS: tells whether the node's name has this address, or no line in /etc/hosts: DNS may yet come.
hosts_agree() {
    if ! grep -q -s -i -E -e "^[0-9.]+[^#]*[[:blank:]]$node([[:space:]]|\$)" /etc/hosts; then return 0; fi
    getent ahosts "$node" | grep -q -e "^$1 "
}

# tell_loopback_first: pmxcfs before 8.0.2 looks at the first address of the node's name alone (lookup_node_ip).
tell_loopback_first() {
    if [ "$phase" != need ] || ! package_older pve-cluster 8.0.2; then return 0; fi
    first_address=$(getent ahosts "$node" | awk 'NR == 1 { print $1 }')
    case $first_address in 127.* | ::1) note "also: "{{ m("names.loopback", name=v("$node"), address=v("$first_address")) }} ;; esac
}
