# Prints the corosync configuration, the member list and the node directories. The arguments are new machines: it
# also prints those for whose name an earlier machine has left a certificate, a Ceph monitor or a metadata server.
# If $has_ceph is 1, it fails unless Ceph answers. Otherwise ceph.conf may be the leftover of a removed Ceph.
echo pvegen-cluster
cat /etc/pve/corosync.conf
echo pvegen-members
cat /etc/pve/.members
echo pvegen-folders
ls /etc/pve/nodes
echo pvegen-returning
watch_queries
for new_node do
    if [ -e "/etc/pve/nodes/$new_node/pve-ssl.pem" ]; then
        echo "$new_node"
    elif read_ceph_conf | grep -q -x -e "mon[.]$new_node" -e "mds[.][^ ]* host $new_node"; then
        echo "$new_node"
    elif list_ceph_monitors | grep -q "^$new_node "; then
        echo "$new_node"
    fi
done
if [ "$has_ceph" = 1 ] && has_unanswered_query; then
    take_failed_queries >&2
    exit 1
fi
forget_failed_queries
