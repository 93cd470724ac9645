#!/bin/sh
digest='847b6af37369af2ee633b61de4d11ac9c81a90c7e62969f5b651f6ef59f4b6cb'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
