#!/bin/sh
digest='1e4288de1445ced481f104bb867f8ec3b8472d2837f202e21d6015ae9434a907'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
