#!/bin/sh
digest='081cfe4bc4200a6d535d8735e9c2ff69e4f5df5cb6249bc8883950ed5214ec4a'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
