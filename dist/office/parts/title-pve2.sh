#!/bin/sh
digest='22d89c4ebee5be440233c4b7d345b5736c8c45c9faa02d2454f55cc0f91a6462'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
