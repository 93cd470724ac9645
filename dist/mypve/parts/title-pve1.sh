#!/bin/sh
digest='29d75ebcc3085dd814312a419c02b632ffb7b6f2d3c949cf5c94a8f57aec11b6'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
