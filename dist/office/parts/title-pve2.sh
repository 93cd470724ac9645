#!/bin/sh
digest='3a662ee0bc347763cf009a75e4fbacabc32cdedd8071c0b1e2d16267cac8f12d'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
