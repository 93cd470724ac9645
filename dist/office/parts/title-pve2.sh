#!/bin/sh
digest='61e039a9c01ac6bc7fa771047486c1bd484f94b578dc8befbcf5e95f5484db17'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
