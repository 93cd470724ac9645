#!/bin/sh
digest='0c3d02ee06eaf2e236a9b2862de04f19727c357e3810f1d306f5259ee9529191'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
