#!/bin/sh
digest='c9bab5de68d4941efba2fb86fa072f6d0944caf1973ff871aec10ebd93af47ed'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
