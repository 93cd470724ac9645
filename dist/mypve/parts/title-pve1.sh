#!/bin/sh
digest='780c1d018b4328180b4eed0bc4c8e61c9eacf01e6f02bf9cf45a369dcf893960'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
