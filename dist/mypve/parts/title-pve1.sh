#!/bin/sh
digest='f3294c6608a6bfb13db28be523045fb17d3ea94e37e7d13e409f02ff93b1f8d5'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
