#!/bin/sh
digest='ce5aaca32dd4f11bef1a59bc9ff804c410bd5ca40066ce6604b509cb597e9840'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
