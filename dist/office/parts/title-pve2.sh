#!/bin/sh
digest='bd46f5e7ab644d6c6623487e7b14c66035f07d9a7e8b5fc7009642f7581821bc'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
