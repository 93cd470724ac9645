#!/bin/sh
digest='09db7a065d662bbffc7f2efd68ae99ba7cc755e51601c0e3f9250dd84928765e'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
