#!/bin/sh
digest='49b2f2431d3dd235540caed28fbd0ef4258f1a00b18740b1c4eb47f445a62aea'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
