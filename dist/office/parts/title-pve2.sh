#!/bin/sh
digest='2ee3078be46b0742a3163d23e1a1757f33d8a03c58afdceb10a0ffab17995aa5'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
