#!/bin/sh
digest='1fa7d891e1384973c81c192b1d76170cfdae6207cd13716d3c952fcc948f6a9f'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
