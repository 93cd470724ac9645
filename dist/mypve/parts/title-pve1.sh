#!/bin/sh
digest='fe6b2b39cd1cefb505a356c34675a15b2bf7e667b0cf4e4d61d8cac4da314077'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
