#!/bin/sh
digest='88ea71470fbeae5adc432408ba1754c00294f1f1bf1e69a863a74040bd27574d'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
