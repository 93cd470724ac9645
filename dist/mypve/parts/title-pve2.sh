#!/bin/sh
digest='444348220e78941c4d7c62310ffbe7f2e9f50529af6a964f409e374b7a57a5cd'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
