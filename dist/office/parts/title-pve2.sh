#!/bin/sh
digest='a92d9afa7941d4a32551cae25562761d6e9ecb5b1422ba08e62d2b8e81db1d5a'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
