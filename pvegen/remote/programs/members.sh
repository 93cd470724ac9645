# Prints the corosync configuration, the member list and the node directories. The arguments are new machines: it
# also prints those for whose name an earlier machine has left a certificate, a Ceph monitor or an OSD.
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
    elif [ -e /etc/pve/ceph.conf ]; then
        if list_ceph_monitors | grep -q "^$new_node " || [ -n "$(list_host_osds "$new_node")" ]; then
            echo "$new_node"
        fi
    fi
done
