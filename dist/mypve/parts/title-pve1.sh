#!/bin/sh
digest='c1d643a326f6c09a05736c2019816f4bb067c7cf22630e637eb3946327472cf6'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
