#!/bin/sh
digest='ae534717b3d0e318f4e0cf9cd47997597c8a4999f6966ed6e09fb648f878dc62'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
