#!/bin/sh
digest='71e388b008010b8b0146cb1c703b2ea6d226f984933d2bf42891e8ad9b647f21'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
