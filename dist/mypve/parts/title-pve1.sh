#!/bin/sh
digest='b024d5f99053e677e4763224a5c703cde49fa5efab88a8f7ce7cc420abc66b1f'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
