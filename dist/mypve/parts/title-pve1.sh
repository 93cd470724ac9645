#!/bin/sh
digest='5a843cd4fbde3d8b5db0b41b69e77bba8797137745dabd990498c6ff36f0661a'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
