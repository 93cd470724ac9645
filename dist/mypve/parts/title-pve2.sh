#!/bin/sh
digest='20a95cf9b48ed250de5f59c2a8f29117f0a88945476a6ea0ab4dfd2cacc049f4'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
