#!/bin/sh
digest='407b9111d755c0064844428eb27f15efed9b550bdd1c6cd618fa2d1bd5fceaee'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
