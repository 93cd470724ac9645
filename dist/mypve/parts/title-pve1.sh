#!/bin/sh
digest='1bd7cd1e4d0020c1e75f09ddff32c921d1500adb001788ad542dc4926850c0c4'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
