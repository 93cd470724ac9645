#!/bin/sh
digest='404149fbe2fd75a7fe80279a96af8dc5912b731c987b1d66a8427a793b8c9ea2'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
