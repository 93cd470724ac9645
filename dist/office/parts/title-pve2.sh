#!/bin/sh
digest='be8b898bfe8a8ae06955cf7970b294ce769d1e6fcaf5a932b227c81fe6659c81'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
