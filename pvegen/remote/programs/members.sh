# Prints the corosync configuration, the member list and the node directories. The arguments are new machines: it
# also prints those for whose name an earlier machine has left a certificate, a Ceph monitor or a metadata server.
echo pvegen-cluster
cat /etc/pve/corosync.conf
echo pvegen-members
cat /etc/pve/.members
echo pvegen-folders
ls /etc/pve/nodes
echo pvegen-returning
for new_node do
    if [ -e "/etc/pve/nodes/$new_node/pve-ssl.pem" ]; then
        echo "$new_node"
    elif read_ceph_conf | grep -q -x -e "mon[.]$new_node" -e "mds[.][^ ]* host $new_node"; then
        echo "$new_node"
    elif list_ceph_monitors | grep -q "^$new_node "; then
        echo "$new_node"
    fi
done
