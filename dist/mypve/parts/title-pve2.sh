#!/bin/sh
digest='e8ae0a2f9c94e5d86a85976666e5a69025bce0dcd21a29d316824d5061a1985d'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
