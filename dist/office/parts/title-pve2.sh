#!/bin/sh
digest='db129dd496e26eb1ffac78c8379a1460c5245a6adb0c9bf1a8e5b5f98bab495d'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
