# Prints the corosync configuration, the member list, the node directories, and those with a certificate.
echo pvegen-cluster
cat /etc/pve/corosync.conf
echo pvegen-members
cat /etc/pve/.members
echo pvegen-folders
ls /etc/pve/nodes
echo pvegen-certified
for certificate in /etc/pve/nodes/*/pve-ssl.pem; do
    [ ! -e "$certificate" ] || basename "${certificate%/*}"
done
