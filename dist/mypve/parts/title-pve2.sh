#!/bin/sh
digest='fae5a8d4b6eb79e40e3983418e1f65c7f3e6a6a1a829906a2827cf400a55d6da'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
