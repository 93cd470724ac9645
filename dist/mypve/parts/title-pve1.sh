#!/bin/sh
digest='7190fc6fdef9f63c77687009824c58a0a576ed003baaca784df45d5a949177dc'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
