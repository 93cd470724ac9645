#!/bin/sh
digest='73f2c2c9f6e60be8d713044aea0c17f1ebbdf942dc5917367a3edf3acba68b29'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
