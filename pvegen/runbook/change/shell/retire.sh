# is_done_retire NODE OLD
is_done_retire() {
    [ -z "$(read_address_record "$1")" ]
}
list_blockers_retire() {
    has_quorum || echo 'There is no quorum. See: pvecm status'
    [ -z "$asked" ] || [ "$host" = "$1" ] || echo "This is $host; step $number must be run on $1."
}
do_retire() {
    for ip_set in pvegen management; do
        # An address that stays on the node may still be the source of its connections.
        if is_in_ip_set "$ip_set" "$2" && ! is_own_address "$2"; then
            run pvesh delete "/cluster/firewall/ipset/$ip_set/$2" || return
        fi
    done
    run rm "/etc/pve/nodes/$1/pvegen-address"
}
