#!/bin/sh
digest='7923a94667388999d5d2741cff7a4a94a1b7bcb4dc7fb17cc49d105ba3f822f0'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
