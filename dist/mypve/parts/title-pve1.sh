#!/bin/sh
digest='d92f11d46231ef08f3b9514eec0d1bc0231a55a33428633826bfeff2c11aa440'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
