#!/bin/sh
digest='344845a22f63bd6a0b47d3d5154d216234d698a340b25d218c6a48b8d4689cf3'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
