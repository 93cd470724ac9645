#!/bin/sh
digest='3e3948eb41dac9a1f0c86c23c6befb43fea281d2ff68a72d910e81bbc896de16'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
