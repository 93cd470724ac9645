#!/bin/sh
digest='0f973e46e0d8b9da1f3fd29c33b5608ed3a07c4aaaad36344aeb53b70890de0e'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
