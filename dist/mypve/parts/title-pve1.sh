#!/bin/sh
digest='6946f4837c97bf58350c27a8b62acf2a2c9ee9ec172f38dd166f1c0ebe56ee32'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
