#!/bin/sh
digest='1e05be7dd082cce23e6d8b02e28c5eb1886b914dfbb0988c0adfa1f297a2181f'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
