#!/bin/sh
digest='56f5a2e3a4e8135eb72b19fadfd299ad9bb5f277201e9017081f83baa798e556'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
