#!/bin/sh
digest='0f025b27b0dd007668d923e731f6c673eb6fa6f09eb585ccc1b7edc904eab22f'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
