#!/bin/sh
digest='bdb4e8d4ab6ef22b0a3c2bb7a8600a037889b4d0da440e006de687ef70165354'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
