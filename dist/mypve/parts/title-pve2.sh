#!/bin/sh
digest='771cdffc7900ee5865e7223e9380ee9fd9c4861ac4a1f8299354edb26a224d4c'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
