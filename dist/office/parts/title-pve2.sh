#!/bin/sh
digest='ee9901db8511f8d046a81bcb7834dc193bd17c5f66bfa3da33827daae5d8e63d'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
