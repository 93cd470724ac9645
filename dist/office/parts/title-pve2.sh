#!/bin/sh
digest='ae28d7bfc2ae94bb4ddefee292835eee3c7e88d3cfb7721866afa8617b84003f'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
