#!/bin/sh
digest='9a6909df57a614a1afbd83a5ab8f8f730111d019449c126dc4ac4a2b397a07db'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
