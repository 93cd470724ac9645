#!/bin/sh
digest='57b3a70601ad907b7746437eae60fe20200b82aac509445d3f14b3692c8389af'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
