#!/bin/sh
digest='f50e82739860a11b4c9f0f84441b678164c5f6ba68567bc02f1997b5ed554f1d'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
