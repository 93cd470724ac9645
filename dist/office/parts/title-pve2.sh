#!/bin/sh
digest='573dff64b474dee0569721ff3f26f5ce0f31fbce1e8ed790418e46f0265d31d0'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
