#!/bin/sh
digest='d109c22daa24f0ce2b0fe70c8f8daf64b373bc82af115fd825d04aee4e9c7a5c'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
