#!/bin/sh
digest='ad7c7ffbbf81ca7d3e73ee321fbc795b76467a1ccaeca6d0b3a58b4d060ab6b0'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
