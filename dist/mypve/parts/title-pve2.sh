#!/bin/sh
digest='f0743dba59e3dedc4b45e149030a9eedf084130bbde2e5cb437dc4396d7060e4'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
