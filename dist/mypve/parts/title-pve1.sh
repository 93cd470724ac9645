#!/bin/sh
digest='5a19f2b30d3ab1b31361b09cdc4a89b2c4bab00f247937b7a289bf3193b5e91e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
