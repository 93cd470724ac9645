#!/bin/sh
digest='cf24390859f1c5d0470ef526cd2288dbd736f75c7315f598f399b5fdb550ac45'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
