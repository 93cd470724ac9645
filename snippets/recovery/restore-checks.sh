# --- The conditions of a restore
# $copy is the folder of the chosen copy, and NAME the argument that has selected it. $nodes has NODE=ADDRESSES for each
# described node. load_corosync_conf sets $corosync_cluster and $corosync_nodes.

# refuse_other_host: refuses a machine that cannot be a described node.
refuse_other_host() {
{% if not is_cluster %}
    [ "$here" = "${nodes%%=*}" ] || refuse "this machine is $here, but the script is for ${nodes%%=*}." \
        'If it replaces that node, install it with the same name.'
{% endif %}
    [ -e /etc/corosync/corosync.conf ] || return 0
    load_corosync_conf </etc/corosync/corosync.conf
    # A file without the cluster's name is damaged, and may be the reason for the restore.
    [ -z "$corosync_cluster" ] || is_described_cluster ||
        refuse "this machine is in the cluster $corosync_cluster, whose nodes are $corosync_nodes." \
            'Use the dead_cluster.sh of that cluster.'
}

# is_described_cluster: returns whether the loaded corosync.conf fits the description.
is_described_cluster() {
{% if is_cluster %}
    [ "$corosync_cluster" = "$cluster" ] && is_among "$here" "$corosync_nodes"
{% else %}
    # The last node of a former cluster still has that file.
    [ "$corosync_cluster" = "$cluster" ] && [ "$corosync_nodes" = "$here" ]
{% endif %}
}

# refuse_other_copy NAME: refuses a copy that was not made for this node. Any member's copy fits all members.
refuse_other_copy() {
    if [ -e "$copy/corosync.conf" ]; then
        load_corosync_conf <"$copy/corosync.conf"
        is_described_cluster ||
            refuse "the copy $1 is from the cluster $corosync_cluster, whose nodes were $corosync_nodes." \
                "It does not fit $here as described. To take single files: sh dead_cluster.sh unpack $1 FOLDER"
{% if has_scheduled_copies %}
    elif [ -n "${copy_node:-}" ]; then
{% if is_cluster %}
        refuse "the copy $1 is from $copy_node as a single node, and would take $here out of the cluster." \
            "Choose a later copy. To take single files: sh dead_cluster.sh unpack $1 FOLDER"
{% else %}
        [ "$copy_node" = "$here" ] || refuse "the copy $1 is from $copy_node, not from $here." \
            "To take single files: sh dead_cluster.sh unpack $1 FOLDER"
{% endif %}
{% endif %}
    fi
    list_copied_folders | grep -q -x -F -e "nodes/$here" || refuse "the copy $1 has no node $here." \
        'First give this machine the name and address of the node that it replaces.'
}

# refuse_other_installation NAME: refuses if guests would be lost that belong to another installation than the copy.
# Each installation creates its own CA (gen_pveca_cert in PVE::Cluster::Setup), which "pvecm ca rotate" can replace.
refuse_other_installation() {
    own_guests=$(list_guest_configs "$here")
    [ -n "$own_guests" ] && has_other_ca && ! has_same_cluster_id || return 0
    refuse "this installation has guests, and the copy $1 is from another one, or from before its CA was replaced." \
        "A restore brings back the copy's CA and its key. If that was replaced, run afterwards: pvecm ca rotate" \
        'If this is the right machine, move these files to /root, and move them back after the restore:' \
        "$own_guests"
}

# has_other_ca: returns whether this node has a CA, and the copy another one. A renewed certificate keeps its key.
has_other_ca() {
    [ -e /etc/pve/pve-root-ca.pem ] &&
        [ "$(identify_ca "$(cat /etc/pve/pve-root-ca.pem)")" != "$(identify_ca "$(print_copied_file pve-root-ca.pem)")" ]
}

# has_same_cluster_id: returns whether this node and the copy have the same ID. From Proxmox VE 9.3 on, pmxcfs creates
# one for each cluster and each standalone node (cluster-id.c).
has_same_cluster_id() {
    [ -s /etc/pve/cluster-id ] && [ "$(cat /etc/pve/cluster-id)" = "$(print_copied_file cluster-id)" ]
}

# identify_ca CERTIFICATE: prints its public key, or the whole text if openssl cannot read it.
identify_ca() {
    say "$1" | try_query openssl x509 -noout -pubkey || say "$1"
}

# refuse_working_node NAME: refuses while the present /etc/pve is in use.
refuse_working_node() {
{% if is_cluster %}
    ! has_quorum "$cluster" || refuse 'this node has quorum, and the other nodes would discard the copy as outdated.' \
        "To restore single files: sh dead_cluster.sh unpack $1 FOLDER"
    survey_nodes
    [ -z "$quorate" ] || refuse "the cluster is working on$quorate, with a complete /etc/pve. See: sh dead_cluster.sh"
    [ -z "$unknown" ] || refuse "the SSH login failed, so the cluster may be working on$unknown." \
        "Run there: pvecm status. Only if no node has /etc/pve any more: power off$unknown, and run this again."
{% else %}
    running_guests=$(list_guests_with_process)
    [ -z "$running_guests" ] || refuse "these guests are running:$running_guests." \
        'Shut them down first: qm shutdown ID, pct shutdown ID, or from inside if /etc/pve does not work.' \
        "To restore single files while they run: sh dead_cluster.sh unpack $1 FOLDER"
{% endif %}
}
