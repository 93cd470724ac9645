#!/bin/sh
digest='751727c1abd46f77a3319ba5d48c4ed8e48ebfd6ce0146b0c0b7339b6995bcb7'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
