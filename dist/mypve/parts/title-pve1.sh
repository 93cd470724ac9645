#!/bin/sh
digest='c0f4a2f2e26deafee8bd9105a400aa7c0b1d7f6c9f6e9f27b985b75a0603f1df'
# Sets up node pve1 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
