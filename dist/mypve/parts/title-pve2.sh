#!/bin/sh
digest='6cf848b58d1311ad93fdbb5757fa87c0a97d00bb02c61b9efa1b78a9221f1dbf'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
