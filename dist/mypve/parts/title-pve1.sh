#!/bin/sh
digest='2021b6d0eab84b15683f9369bb42c40e05102c755652bf50a31227627fc05c5e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
