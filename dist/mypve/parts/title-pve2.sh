#!/bin/sh
digest='404f22ad579467de67c6e9eca69ef7548c1dc0867d59ebd761fa4973e9a107e8'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
