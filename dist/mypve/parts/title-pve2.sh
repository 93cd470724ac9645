#!/bin/sh
digest='095aa16e166a6f76fe05841a5e90d77631ad0cc2491cbe113b51c8e48a77745e'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
