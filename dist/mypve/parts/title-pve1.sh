#!/bin/sh
digest='c3d5762e7553eaaf1cf1e9b9d5d72c442b2921fd7aabc0c8cb22adcf450d0a6c'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
