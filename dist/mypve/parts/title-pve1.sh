#!/bin/sh
digest='7d6efe6c2996cc003f011a12800683435b183fcea815f3bf9c247cb0f088d821'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
