#!/bin/sh
digest='927c811962c53631bb6859679bf570380db13f3d8a039ad21f9b3356029adee2'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
