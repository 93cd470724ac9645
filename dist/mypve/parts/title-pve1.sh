#!/bin/sh
digest='cc7974d2744812a330643cc90ac993e4c00b8f67228dd36e20632ef0cf4a3352'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
