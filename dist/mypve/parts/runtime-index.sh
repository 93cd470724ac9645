# ---------------------------------------------------------------------------
# The shared parts, in order. Each has a marker line with its name; that of a chapter begins with the word CHAPTER.
# "changes" marks the parts with state-changing functions, which pvegen runtime --state-changing prints. The others
# only read, but they choose the commands that those functions run.
# INDEX
#   admission            changes  "admit" temporarily allows root password login, so that other nodes can join this one
#   backup-results                Whether this node's backup jobs can succeed, and their results, from the scheduler's
#                                 state files and the task logs
#   boot-address                  Whether the node has its address again after a reboot
#   carrier                       The cables of the described NICs
#   ceph-health                   The health of the cluster's own Ceph
#   cluster              changes  Cluster-wide settings
#   cluster-state        changes  Copies of /etc/pve and of corosync's files, from which dead_cluster.sh restores a node
#   commands                      Required commands that only some descriptions need
#   creating             changes  Cluster creation
#   deleted-objects               Deleted objects
#   dhcp-nameservers              DNS servers that the description does not specify
#   exclusive            changes  Exclusive tables
#   failed-guests                 Guests that should have started at boot
#   files                changes  Files that pvegen manages entirely, and files that must not exist
#   ha-health                     Whether HA can recover its guests
#   health                        The disks below the system and the enabled storages, whether or not they are described
#   job-failures                  Failed backup and replication jobs
#   jumbo-frames                  Jumbo frames between the members
#   membership           changes  Cluster membership
#   network-path                  Why another node does not respond although it is up
#   notification-queue            From Proxmox VE 9.3 on, notifications and mail to root only go into a queue, from
#                                 which pve-notify-worker sends them ($send_notification in PVE::Notify)
#   objects                       Cluster objects
#   orphaned-guests               Guests in a folder of /etc/pve/nodes that belongs to no node
#   peers                         What verify learns from the other members, with one root login to each
#   pool-health                   The health of ZFS pools and LVM thin pools
#   quorum                        Quorum as a requirement
#   quorum-options                Quorum options that were added to corosync.conf manually
#   references           changes  References to guests
#   replication-results           The results of the replication jobs of this node's guests
#   root-login                    Root login over SSH
#   san-paths            changes  The paths to the SAN devices below the enabled storages
#   sdn                           Software-defined networks
#   stated-keys          changes  Deleted keys that have left an unsafe value
#   storage-health       changes  Whether this node can use the storages of the cluster
#   sysconfig                     ALT's settings in /etc/sysconfig, and its example configuration for corosync
#   time-source                   The node's time source
#   shared-*                      One helper each, such as the reader of a file
#   HANDS                changes  The runtime, first section: writing files, running commands, and reverting changes
#   INSPECT                       The runtime, second section: options, requirements, comparisons, plans and output

