#!/bin/sh
digest='2ce5d3bb3b4f7bcaa24413f30ac8558a8c6371dd58e14212c5c423376945edbf'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
