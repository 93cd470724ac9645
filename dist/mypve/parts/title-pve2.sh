#!/bin/sh
digest='cff846cdc826d0ea99e11fc12ce589de23a186bd923e88a69d6afe3182c6ea7e'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
