#!/bin/sh
digest='fcf86f16710325f5f04a9b6d61b7976f87a1c5df30ebd17a5af2261d546589b9'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
