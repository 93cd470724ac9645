#!/bin/sh
digest='e5cf81fac555d39ba3d6c69c8b29143ec3b0431974215d43cfb7f26546557bb4'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
