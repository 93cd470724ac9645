#!/bin/sh
digest='cf6a0717d1e2f1ec276fbf46f4ce6e31811fd5c2e084ccb61922e51eebcb138f'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
