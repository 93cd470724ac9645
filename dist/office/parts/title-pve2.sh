#!/bin/sh
digest='1dab9c8428657d73fe5c4d30d8bac65cfd3544a786e0acd8b3546c9b27b065ad'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
