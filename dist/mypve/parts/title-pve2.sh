#!/bin/sh
digest='c22e78b02d5f135a48992e60d00af3bd5c4b4e32a3d126c51bcfbaed49a327a1'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
