#!/bin/sh
digest='d59b18b135d92bcba4431ec2376ba9d67b160445a6f12d8c0456ee03c7168c08'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
