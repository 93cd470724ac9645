#!/bin/sh
digest='2e2f5958efa80456b3436aeeb198342f505ad84fee3215e3b3b145e8af3e8cf3'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
