# Prints the UID of the login and the node's state. A machine that has never been in a cluster has no corosync key.
state=''
[ ! -L /etc/pve/local ] || state=standalone
[ -e /etc/corosync/authkey ] || state=new
[ ! -e /etc/pve/corosync.conf ] || state=member
printf 'pvegen-node %s %s\n' "$(id -u)" "$state"
for list in /etc/pve/pvegen-removals /var/lib/pvegen/*/removals; do
    read_removed_access "$list" 2>/dev/null | sed 's/^/pvegen-removed /'
done
# This line says that install_pve.sh may have work to do.
if [ -d /var/lib/pvegen-install ] || ! command -v pveversion >/dev/null; then echo pvegen-uninstalled; fi
