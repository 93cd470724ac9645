#!/bin/sh
digest='7a7a10b03dfe23f927d9ddb5b956887aea8cc7e252b36d91f755133f9a77d943'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
