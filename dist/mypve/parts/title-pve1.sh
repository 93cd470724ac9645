#!/bin/sh
digest='41ae5ee6135eca7efba6db52ba1678c951be4654a8821f775897ed1788bc6f81'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
