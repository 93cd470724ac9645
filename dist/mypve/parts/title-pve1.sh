#!/bin/sh
digest='c47829b726c4058be379174e39b7e3dc6ff0353e943382956c97bb1db5b926be'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
