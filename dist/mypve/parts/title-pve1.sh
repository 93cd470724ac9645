#!/bin/sh
digest='fb593a16c01dc538893ba3d26556056fc25c96515b43ebf9c048676e5106cfff'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
