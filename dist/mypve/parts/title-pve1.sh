#!/bin/sh
digest='9e6a1da815a49c734563fb9d5d37b3cf910d0271a3d2d5421ac56bc46908bd7e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
