#!/bin/sh
digest='9512a69b23255d7eaeb9b5d2931d2bc4702310461a2f0e94e53873f8304ab13a'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
