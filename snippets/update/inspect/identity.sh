# require_own_cluster: refuses a node that this script was not built for. Its target, and so its idea of an upgrade,
# belongs to another description.
require_own_cluster() {
{% if is_cluster %}
    is_clustered || refuse "$here is not a member of a cluster. Set the cluster up first: pvegen apply"
{% else %}
    [ "$here" = "$described_node" ] || refuse_other_cluster "this node is $here, not $described_node"
{% endif %}
    if is_clustered; then
        # This is corosync's own copy of the file. /etc/pve may be down.
        load_corosync_conf </etc/corosync/corosync.conf
        [ "$corosync_cluster" = "$cluster" ] || refuse_other_cluster "$here is in the cluster $corosync_cluster"
    fi
    # Standalone nodes of several descriptions may have the same name.
    if grep -q -s '^cluster=' "$node_script" && ! grep -q -x -F -e "cluster='$cluster'" "$node_script"; then
        refuse_other_cluster "$node_script was built for another cluster"
    fi
}

refuse_other_cluster() {
    refuse "this update.sh was built for $cluster, but $1. Use the scripts that were built for this node."
}
