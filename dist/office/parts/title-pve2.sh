#!/bin/sh
digest='dcd2b7cb9850511a4750ea5ce4e1425037c902b2cf046239a4dc13ee69400a85'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
