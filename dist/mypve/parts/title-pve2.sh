#!/bin/sh
digest='b6c1e38df54dde0951b34c530816e9ab4b41930c07e90bc9c439f60a9cec485e'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
