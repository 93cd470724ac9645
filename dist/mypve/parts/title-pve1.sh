#!/bin/sh
digest='3fdc679115ec9b8077e719e0493e640001bf4ef2d31592ecc878aacb04be8543'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
