#!/bin/sh
digest='3e37aeae8754f62638b6542d0d63175917f7435a8998fb2bce1f44d1e867b1c4'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
