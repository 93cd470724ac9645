#!/bin/sh
digest='8c026d2774563a4b0c9738f64f1e51a648d6ff746ce5c9775e57ccfc74dd0c8b'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
