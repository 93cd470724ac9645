#!/bin/sh
digest='0ee04111f3e24f43065c8bdd718740e0facebba512192b87fefc8ed0a4840737'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
