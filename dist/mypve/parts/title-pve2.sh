#!/bin/sh
digest='883b46f4b8d27804c257fbd617caf7163e1d88d4a2eab7ea47d6c30787ce44b2'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
