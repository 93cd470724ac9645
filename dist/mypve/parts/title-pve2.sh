#!/bin/sh
digest='b90067179128276ec3ab6bd2f114434cdb2085d2c492e8695ac3f29bb83cef74'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
