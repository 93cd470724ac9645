#!/bin/sh
digest='8cd2d2f71c2ee20ed091998a46ee342ff21638205dfb9bdaf70a6807079f3e0e'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
