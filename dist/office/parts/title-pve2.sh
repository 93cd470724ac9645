#!/bin/sh
digest='bf3e27ec82ddac39eda4384b9b0f5b910cfcce623b6bf540f90cd79ec5a4b461'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
