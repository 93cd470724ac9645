#!/bin/sh
digest='5266814fb3ec841dfeb841d9a3b0a700dfae7ad09a3226db792a5431b12b5597'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
