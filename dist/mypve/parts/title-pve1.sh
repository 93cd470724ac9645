#!/bin/sh
digest='ad8c96ec96d8a801dbe1f1c6473ee9d3d343ebf8273ad2e32fe5c47516667554'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
