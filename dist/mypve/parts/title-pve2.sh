#!/bin/sh
digest='ea0495db0d66e172e0d3911b300b563d70d3e1e699bb5a004f622ff11225ac1b'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
