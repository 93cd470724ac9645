#!/bin/sh
digest='008b626402baeee6f4b6f90f73a99a4c84889cf1b522105956570da4ea0a2d58'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
