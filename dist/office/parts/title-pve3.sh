#!/bin/sh
digest='50d6829ceca9114a4ab208659738ec234ac58e148da4c6fc9b77a9eb02227dc7'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
