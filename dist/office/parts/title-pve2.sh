#!/bin/sh
digest='5912f6ddae4c8591e8958aeb5d4a6b4158273ab4459f3f4277720587d0c4ad45'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
