#!/bin/sh
digest='a50c09ca53470669eb9f5db3682c1632b258d6e56ace68b1bbc11777fc1a4652'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
