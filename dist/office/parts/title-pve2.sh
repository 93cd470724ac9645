#!/bin/sh
digest='b0d541d81a7bf4acc0a1716fc8109cf7e5f0bab8112eff6a52195f2e57407f37'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
