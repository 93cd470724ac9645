#!/bin/sh
digest='c5a3f5accbbf3a6d72968d7942d24a9e5cff86bfc0c22dcd9e1d182d2ccb906d'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
