#!/bin/sh
digest='1160b7e32b2c918dabb1a915e469371c64d7063cd7ef707c8892b6e739a34d6b'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
