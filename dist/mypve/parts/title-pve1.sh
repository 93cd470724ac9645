#!/bin/sh
digest='7bfcf2fd612f3ddb630e275542ad36a95cd6aee4bfcbc4ee650cdb5a75bd7834'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
