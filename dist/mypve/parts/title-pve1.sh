#!/bin/sh
digest='4a961ccd8b6d7f773d93351a9757d0d4a4d5c66d9a80ea14910c9a92d1b3ee33'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
