#!/bin/sh
digest='b929cbdee1eeffa7b0d5f02fbe81c9ed32cebfdc4dc208179761cdc14043664c'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
