#!/bin/sh
digest='baf7bda427541e05796524e8a2bc858a2cae3b3d9d546dfe05e9c6d914151a9f'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
