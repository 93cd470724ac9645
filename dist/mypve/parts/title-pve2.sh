#!/bin/sh
digest='88fcf6a6c21684500283721fe1e5bb12ff3b8c2b1bdd7430faa8cee52c089548'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
