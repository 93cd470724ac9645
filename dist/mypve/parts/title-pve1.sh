#!/bin/sh
digest='873b060f00f1cdc03bfc93e13a6ffa31f7cd26af23784f1e48e36194f8911b89'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
