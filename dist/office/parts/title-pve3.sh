#!/bin/sh
digest='e8498e37323bea34d30b2d4e62ad1d871ed0efe916513ee53372c0a9bbc4d95f'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
