#!/bin/sh
digest='ac05e005e01022c397842977f3c2207064b2e7f43c98d2af53e4c78b86f1bdac'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
