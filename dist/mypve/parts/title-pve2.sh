#!/bin/sh
digest='a7ec04cc51c0a1d787e48abfa54daca4a021fd3dfeb2dd5de3fdc58ba2b51375'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
