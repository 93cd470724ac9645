#!/bin/sh
digest='c94679cf77cb31cb25db2a110fe9e73f3752b48a8fd51bce9322783d4d99c9c1'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
