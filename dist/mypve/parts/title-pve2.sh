#!/bin/sh
digest='a6d5ca6a97e4aca65c966adf3014a8c08492144e66d7ffb74ab0410336f7ab4a'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
