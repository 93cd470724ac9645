# Prints the corosync configuration, the member list and the node directories.
echo pvegen-cluster
cat /etc/pve/corosync.conf
echo pvegen-members
cat /etc/pve/.members
echo pvegen-folders
ls /etc/pve/nodes
