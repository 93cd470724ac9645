#!/bin/sh
digest='129478667a8dc46a29e1f9009ee8a421b67a0aac25da473133fd20dc43d6a8db'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
