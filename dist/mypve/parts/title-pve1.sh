#!/bin/sh
digest='57a3061977016b0d770d2fd5b6df176a410a5daf91ec7331c478c84660855f67'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
