#!/bin/sh
digest='fdcaf8b2eb54bf3507c562822c00f5e59f2aa87b72be659fbfe6864d6a834d8e'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
