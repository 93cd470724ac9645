#!/bin/sh
digest='7649d964320b0c24f9f4e60766e0cc554c4e60ea35b09de922d5983d1ba6865d'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
