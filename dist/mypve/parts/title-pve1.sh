#!/bin/sh
digest='12b06b5b2705f4bcbc88ed1d4500424cffe6850e1f83b785a1aa2521000ce852'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
