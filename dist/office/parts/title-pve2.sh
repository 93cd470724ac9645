#!/bin/sh
digest='9c49bcb3dfb15b365d88cf825d006dfb0d0f5a74eec17b67279d8dc9912afbd0'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
