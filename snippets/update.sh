#!/bin/sh
{% if is_cluster %}
{{ ("Updates the nodes of the Proxmox VE cluster " ~ cluster ~ ", one at a time. Run it as root, on any node.") | comment }}
{% else %}
{{ ("Updates the Proxmox VE node of " ~ cluster ~ ". Run it as root, on that node.") | comment }}
{% endif %}
#   sh update.sh             shows the state of each node, and the next command to run
#   sh update.sh guests      shows a plan, then migrates this node's guests; it asks before it shuts one down
#   sh update.sh guests off  shuts all guests down instead, until "back"
#   sh update.sh packages    installs the updates; if the login is lost, they continue, and the same command shows them
#   sh update.sh reboot      reboots the node
#   sh update.sh back        checks the node and returns its guests; it also cancels an unfinished update
#   sh update.sh back off    the same, but stopped guests stay off
#   sh update.sh back force  the same, but despite an unhealthy Ceph or SAN, new verify failures or failed migrations
#   sh update.sh stop --node NAME  migrates or shuts down the guests of this node, NAME, and powers it off
#   sh update.sh stop --all        shuts down all guests, and powers all nodes off
#   sh update.sh start             after power-on, brings the guests back; it also cancels an unfinished stop
#   sh update.sh start --force     the same, but finishes despite missing nodes, or guests that do not start
# A command that is not due names the one that is. If a command was interrupted, run it again.
# On an air-gapped node, append a directory with APT source files, as in /etc/apt/sources.list.d:
#   sh update.sh guests /mnt/medium
# Only the node whose turn it is needs the medium, and only for "guests" and "packages".
# Exit status: 0 done, 2 updates are pending, 1 failed, 78 refused.
set -u
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/root
export LVM_SUPPRESS_FD_WARNINGS=1 # package scripts inherit the descriptor of a lock
umask 022

cluster={{ cluster | string }}
{% if not is_cluster %}
described_node={{ first_node | string }}
{% endif %}
# The range of described Proxmox VE major versions, the name of their OS release, and that of the previous one.
oldest_major={{ series | string }} newest_major={{ newest | string }} suite={{ suite | string }} previous_suite={{ older | string }}
{% if not by_rpm %}
# Proxmox's checker for this upgrade, and the Ceph release that both versions support.
checker={{ checker | string }} ceph_release={{ ceph | string }}
debian_major={{ debian | string }}
described_roles={{ roles | string }}
{% endif %}
described_proxy={{ proxy | string }}
here=$(uname -n)
here=${here%%.*}
# The update lock is a file named after the node that is being updated. Its lines are notes, see take_update_lock.
lock_dir=/etc/pve/pvegen-update
lock=$lock_dir/$here
# This marker exists from the start of an upgrade until all nodes have the same release. The node scripts read it.
upgrade_marker=/etc/pve/pvegen-upgrade
# The APT sources of the next release are staged here until its packages are installed. APT ignores the two markers.
staged_sources=/etc/apt/$suite
upgrade_started=$staged_sources/begun.save upgrade_paused=$staged_sources/paused.save
unit=pvegen-update log=/var/log/pvegen-update.log
# This marker is local, because /etc/pve may be read-only after an installation has restarted corosync.
installation_failed=/run/pvegen-update.failed
stop_unit=pvegen-stop stop_log=/var/log/pvegen-stop.log stop_unfinished=/run/pvegen-stop.unfinished
saved_script=/root/update.sh
own_script=$(dirname "$0")/$here.sh next_script=$(dirname "$0")/$here.next.sh
node_script=$own_script

# --- State-changing functions

{% include 'update/change/commands.sh' %}

{% include 'update/change/locks.sh' %}

{% include 'update/change/upgrade.sh' %}

{% include 'update/change/guests.sh' %}

{% include 'update/change/order.sh' %}

{% include 'update/change/stop.sh' %}

{% include 'update/change/start.sh' %}

{% include 'update/change/ha.sh' %}

{% include 'update/change/packages.sh' %}

{% if by_rpm %}
{% include 'update/change/rpm.sh' %}
{% else %}
{% include 'update/change/dpkg.sh' %}
{% endif %}

{% include 'update/change/nic-names.sh' %}

# --- Read-only functions

{% include 'update/inspect/dialog.sh' %}

{% include 'update/inspect/cluster.sh' %}

{% include 'update/inspect/node-script.sh' %}

{% include 'update/inspect/identity.sh' %}

{% include 'update/inspect/notes.sh' %}

{% include 'update/inspect/guests.sh' %}

{% include 'update/inspect/order.sh' %}

{% include 'update/inspect/power.sh' %}

{% include 'update/inspect/plan.sh' %}

{% include 'update/inspect/ha.sh' %}

{% include 'update/inspect/ceph.sh' %}

{% include 'update/inspect/health.sh' %}

{% include 'update/inspect/san.sh' %}

{% include 'update/inspect/packages.sh' %}

{% include 'update/inspect/repositories.sh' %}

{% if by_rpm %}
{% include 'update/inspect/rpm.sh' %}
{% else %}
{% include 'update/inspect/dpkg.sh' %}

{% include 'update/inspect/medium-faults.sh' %}

{% include 'update/inspect/package-data.sh' %}
{% endif %}

{% include 'update/inspect/nic-names.sh' %}

{% include 'update/inspect/dkms.sh' %}

{% include 'update/inspect/status.sh' %}

{% include 'update/inspect/report.sh' %}

{% include 'secrets/failed-queries.fragment.sh' %}

{% include 'secrets/apt-output.fragment.sh' %}

{% include 'update/main.sh' %}

main "$@"
