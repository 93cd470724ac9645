#!/bin/sh
digest='72bce5101e57075778274fb4e2409bbddb17e1e799a96c543b5db4bcb32b9bba'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
