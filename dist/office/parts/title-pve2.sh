#!/bin/sh
digest='20a7880a77bfbdd5bd681904791d8d18e4e7ca3ef3eb963673bd1a964cc80beb'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
