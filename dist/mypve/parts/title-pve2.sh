#!/bin/sh
digest='8cdf47dcd94d24d641b17979cb1d6c647801c81d44348805f7cf2a21eddebd10'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
