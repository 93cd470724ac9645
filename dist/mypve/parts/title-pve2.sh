#!/bin/sh
digest='428415ecbf1cdc17930dd901d7afd912f39eae2007b5134e5319f66a1e6ee400'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
