#!/bin/sh
digest='c87ea58c2299cf3c5dd0f939e4ef33bdc36ade3217feb8bc952bc11f021d364a'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
