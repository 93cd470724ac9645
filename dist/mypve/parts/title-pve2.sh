#!/bin/sh
digest='55ab18b7247c94817d0fe7cceaaf87cdaa18afc89324992c32b3cd5a8f0379cd'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
