#!/bin/sh
digest='4a59de176cae2e5fc74dd23a4046593ae2e56e2d456dfc518f5c9a0874ecd83f'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
