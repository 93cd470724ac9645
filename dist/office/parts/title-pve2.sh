#!/bin/sh
digest='e7ecbae3d9fe9c21fc8f3450fed789ae652c276d1d557f922f82012a6e1b1576'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
