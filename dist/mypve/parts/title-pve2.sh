#!/bin/sh
digest='bca271f5ee0246cefec711ff1fcb5fbac570b6ad53956eef373b380c7e2e9b2e'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
