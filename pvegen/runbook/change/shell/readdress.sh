# The step "readdress" moves this node, $host, from its OLD address to the NEW one. The interface is configured by the
# node's script in $folder, or manually. The step locks this script's file while it runs.
# Descriptor 6 holds that lock. The record is the node's file pvegen-address, and $number is this step.

# have_changed_addresses NODE=NEW...
have_changed_addresses() {
    for word do
        has_changed_address "${word%%=*}" "${word#*=}" || return 1
    done
}

# is_done_readdress NODE OLD NEW script|manual
is_done_readdress() {
    has_changed_address "$1" "$3"
}

# list_blockers_readdress NODE OLD NEW script|manual: prints what must be done first.
list_blockers_readdress() {
    if ! flock -n 0 <"$0"; then
        echo "The step is still running in another login. Wait for it, then run: sh $0"
        return
    fi
    list_blockers_prepare "$@"
    if [ "$host" = "$1" ] && [ "$4" = manual ] && ! is_own_address "$3"; then
        echo "The description does not manage this interface (no key nic). On the console of $1, replace $2 with $3" \
            'in the network configuration (/etc/network/interfaces), and activate it (ifreload -a).'
    fi
}

# do_readdress NODE OLD NEW script|manual: each command can be repeated. The record is completed last, so an
# interrupted step stays due. A node script's status 2 means that its step has run, and has left a manual task.
do_readdress() {
    exec 6<"$0"
    flock -w 5 6 || refuse 'The step is still running in another login.'
    trap '' HUP
    echo "A login to $2 will hang, and the step continues without it. Then log in to $3, and run: sh $0"
    [ "$4" = manual ] || change_node_network "$1" "$3" || return
    run sh "$folder/$1.sh" apply --only names --text || [ "$?" = 2 ] || return
    announce_address "$1" "$3" && renew_certificate || return
    # pve-firewall detects the node's subnet only once (local_network in PVE::Firewall). A reload keeps the rules.
    ! systemctl is-active --quiet pve-firewall || run systemctl reload pve-firewall || return
    for peer in $(list_members); do
        [ "$peer" = "$1" ] || wait_for 3 is_reached_from "$peer" "$3" || {
            echo "SSH between $peer and $3 does not work in both directions. Check the routes and the firewall." >&2
            return
        }
    done
    echo changed >>"/etc/pve/nodes/$1/pvegen-address"
    flock -u 6
}

# change_node_network NODE NEW: without the variable, a node script refuses to replace a member's address.
change_node_network() {
    run env "PVEGEN_NEW_ADDRESS=$2" sh "$folder/$1.sh" apply --only bridge --text
    case $? in 0 | 2) return 0 ;; esac
    echo "Continue with: sh $0 $number. If you need one of the suggested options, first run:" >&2
    echo "  PVEGEN_NEW_ADDRESS=$2 sh $folder/$1.sh apply --only bridge OPTION" >&2
    if is_ha_disarmed; then
        echo 'HA is still suspended. If you postpone the change, run: ha-manager crm-command arm-ha' >&2
    elif has_ha; then
        echo 'HA is still suspended. If you postpone the change, on all nodes: systemctl start pve-ha-crm pve-ha-lrm' >&2
    fi
    return 1
}

# announce_address NODE NEW: pmxcfs resolves the node's name only at its start (lookup_node_ip in pmxcfs.c), and sends
# the first address to the other members.
announce_address() {
    ! is_announced "$1" "$2" || return 0
    if [ "$(resolve_host "$1" | grep -v -x -e '127[.].*' -e ::1 | head -n 1)" != "$2" ]; then
        echo "$2 is not the first address of the name $1. Correct /etc/hosts or DNS. See: getent ahosts $1" >&2
        return 1
    fi
    run systemctl restart pve-cluster && wait_for 60 is_announced "$1" "$2" && return
    echo "$1 is not back in the cluster with the address $2. See: journalctl -u pve-cluster" >&2
    return 1
}

# is_announced NODE NEW
is_announced() {
    has_quorum && [ "$(get_member_address "$1")" = "$2" ]
}

# renew_certificate: the node's certificate names its address (gen_pve_ssl_cert in PVE::Cluster::Setup). One that an
# administrator has put in its place is kept.
renew_certificate() {
    case $(try_query openssl x509 -noout -issuer -in /etc/pve/local/pve-ssl.pem) in
        '' | *'PVE Cluster Manager CA'*) run pvecm updatecerts --force && run systemctl restart pveproxy ;;
        *) echo "/etc/pve/local/pve-ssl.pem is not from the cluster's CA, and is left unchanged." ;;
    esac
}

# is_reached_from PEER ADDRESS: logs in to the peer as Proxmox VE does (PVE::SSHInfo), and from there to this node.
is_reached_from() {
    # shellcheck disable=SC2046 # the command is split into words
    $(format_ssh_command "$1" "$(get_member_address "$1")") $(format_ssh_command "$host" "$2") true </dev/null 6<&-
}
