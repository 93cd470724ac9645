#!/bin/sh
digest='d570d4de3aa201f91e388194d5d6171003d9eb2f0ff796b6c6e88d5cf415281d'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
