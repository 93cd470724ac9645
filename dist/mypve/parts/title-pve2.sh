#!/bin/sh
digest='269ab31d125a441b750278bf7f3a29eb6d34a50a21dda75d8531b1faa3a258e6'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
