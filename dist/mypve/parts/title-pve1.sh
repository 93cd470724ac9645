#!/bin/sh
digest='4a17b51be4a294770b9a9ea8c88868279b088588c5237802b73d1d9281fb75ab'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
