#!/bin/sh
digest='144c5cc5f33f3885ac6048bf8d727447e3f570cf30bb5ec45bad09081062f553'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
