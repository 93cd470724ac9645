#!/bin/sh
digest='feb134905fe7437aac419366bf87c32f0fa64913d9ec48f81d7801c4a03d1daa'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
