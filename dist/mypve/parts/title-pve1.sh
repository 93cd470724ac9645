#!/bin/sh
digest='a301a2f16c72cbd461c991a5208c27342a4c1563382361116945ef958271462c'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
