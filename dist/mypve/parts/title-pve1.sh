#!/bin/sh
digest='aa7553e3f2e4d39c2483e6b16b3e30c147f2f5be13214e54bf40a2927b16cd66'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
