#!/bin/sh
digest='67ca823395db14acd1e2daaf0ab84b0a41d1ea1f2aae2967fadaaa8ae82da9a5'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
