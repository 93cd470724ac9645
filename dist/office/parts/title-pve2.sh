#!/bin/sh
digest='ad0d608682fb77f717dd0932d82957953a4f476d20112b3bb0a6bb3bd1f31ccf'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
