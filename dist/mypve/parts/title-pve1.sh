#!/bin/sh
digest='0671a55855993621658d9ac0f0d5f9629100bfee7af8dea5a59e9682b8a5f059'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
