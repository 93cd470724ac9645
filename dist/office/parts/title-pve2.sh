#!/bin/sh
digest='cf3a25e5633128fca4f05e929cbf86af3ffbb93c8e4faf779d8f083d7d619e97'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
