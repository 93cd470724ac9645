#!/bin/sh
digest='057ed899b1c0bb20bb3bf1e6c590b000f98c939764db785bd5ad762e4bf432ef'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
