#!/bin/sh
digest='b6f599724f138c07e3a7164451cf42a7df548b2b30d58539646aaf7318c8cc1b'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
