#!/bin/sh
digest='72105e8f0dde6c5b4975b538ab1093a10d5f2ec67b048515b6178d3ff37ff991'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
