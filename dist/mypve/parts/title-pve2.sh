#!/bin/sh
digest='76fefbfc0762cd9af42bbb170a40df1ba2f9f9b3165b4a947275cedcae0a8c65'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
