#!/bin/sh
digest='9bb2f3dac52bcab32e0f41481977ac373fc8c4d02e9cf9537e91cfd9bd662662'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
