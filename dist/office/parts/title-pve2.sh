#!/bin/sh
digest='54c6c2d9bd7b17a2dbeb442538bedbe7e007361385b529bda10e1157e012c7e7'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
