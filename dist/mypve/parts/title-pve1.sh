#!/bin/sh
digest='606189ee83172312b2001ef47067f849cf8030b021e04d00d5148a8670dc3877'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
