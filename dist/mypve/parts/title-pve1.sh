#!/bin/sh
digest='8cd7980df1be1f49ea18b56ed32fa8047e0005b1bd042bb54a0ea922398b6398'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
