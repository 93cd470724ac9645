#!/bin/sh
digest='71d9bca85d99c857bc0e45b2a6ff2efcf1439cdf8ffd286b30a2fc552aff5a57'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
