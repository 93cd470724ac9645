#!/bin/sh
digest='80c407ef622d1ff8c4c7df497322c18f48aa404bbd1ff87fed81aa27ed9549c5'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
