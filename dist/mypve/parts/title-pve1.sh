#!/bin/sh
digest='248766b1d7d8ce56ee8ceb7921d8e962aee9b0e3413b227de509334b9549cfec'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
