#!/bin/sh
digest='fb1412ee40d6cd037482a0b478fe5de7c3c6e0eb3d147b6154dcf95d7fbf5957'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
