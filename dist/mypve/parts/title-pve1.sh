#!/bin/sh
digest='0514fd93b8b7707ca0cd0bd5ce499936fd78b0f4e91f8f358557dc7414cc27ec'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
