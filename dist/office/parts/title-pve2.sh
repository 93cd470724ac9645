#!/bin/sh
digest='5ae6038b1273164330bf2446e1bd3b7f8a938ea17b3205b85ad8ae9195e5504f'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
