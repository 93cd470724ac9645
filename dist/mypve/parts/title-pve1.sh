#!/bin/sh
digest='e53c2123294fb63743861f1b3d95aa2caf7718469c84718a8c63147fddaef2b7'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
