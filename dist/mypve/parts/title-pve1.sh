#!/bin/sh
digest='437dc13952e69dbd3f8ac4648be18537ba90abff2a5e702c3ea37b6e10a9cbd5'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
