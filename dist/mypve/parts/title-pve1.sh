#!/bin/sh
digest='c741806fa5fc53892cce853ff3e165f3fc93e5de3d3d925d1d7d276eda41b5f0'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
