#!/bin/sh
digest='be4bb59dd8ac24f9383968c0aa008bb395bb00ede6f601ebb99f01c780bd505f'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
