#!/bin/sh
digest='44876778d151b0e3b9306b9e687adf6df5c367355664a7fd8c2f4bd91e11fff9'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
