#!/bin/sh
digest='4da20faf7e489eddd82ca3f412390624870aa6e21d96e51a8738daa758a5dbd7'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
