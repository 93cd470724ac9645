#!/bin/sh
digest='735ec09627e4db794c95f2b19c0bf971870a34011303bbf07a04bec85e02e229'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
