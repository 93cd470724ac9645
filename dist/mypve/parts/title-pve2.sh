#!/bin/sh
digest='4ba6d73990b23d34b515c9349775135e92a799a35e4b048f4e8cc72c536382e0'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
