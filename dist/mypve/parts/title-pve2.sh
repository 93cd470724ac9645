#!/bin/sh
digest='fa85c077bfc071d9de773ae0209b62122c23ed746d65f1d9d2b37db45a4507c6'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
