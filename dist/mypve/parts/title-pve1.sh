#!/bin/sh
digest='48f64dbf795638d0aa5916443ef8d440bbbce2495f8c9dcd7308dcc76480bd55'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
