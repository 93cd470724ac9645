#!/bin/sh
digest='732dfd94e1b33c8b555863eda12c0ba8fe30ad27e367b83ef92e4a7f06857d9b'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
