#!/bin/sh
digest='648f0dd375ad76425e3e22eaf0802b3d8b80f0fb6e73c9a600b010d56cd01a4e'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
