#!/bin/sh
digest='8a52440370cc9832c198f8a79f8416240504d51ffd12cbd9dafa45f7a8414e4d'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
