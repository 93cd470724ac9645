#!/bin/sh
digest='d09ed24afc0b52ec65912fa6ddc602642aefee26e3bd8a73eccfeb463cd3f95e'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
