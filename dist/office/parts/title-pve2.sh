#!/bin/sh
digest='58730e4989ab78d0bb43ec5220fa311e624b18c191440a2b9f9a05c5cd28b489'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
