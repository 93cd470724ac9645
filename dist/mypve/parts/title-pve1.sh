#!/bin/sh
digest='e2b79506facd3051773ae3ce5eb312b77128bf31030f7662a73cf8650c400ba7'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
