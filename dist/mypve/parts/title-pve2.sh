#!/bin/sh
digest='f6e5ec8d8f33a2b0535f83d46cce3a77850b72c054a876fefb4748f07b7856d8'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
