#!/bin/sh
digest='dc491750155fe613a2ca5acd389211e3f081359afe36862eb254ec5eb58538d0'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
