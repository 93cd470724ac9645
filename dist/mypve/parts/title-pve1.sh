#!/bin/sh
digest='a64acdd6bbe0f56119f716aca02bf75e5b8c0d00d64f36285273fbc6e11e0454'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
