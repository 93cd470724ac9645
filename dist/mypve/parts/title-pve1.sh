#!/bin/sh
digest='f473fa49b0006e1522216adac7b3a0e901cccacf6b3323341325b9349216f56e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
