#!/bin/sh
digest='42fee24507b55cf0fc9c4435a557b57ed0fcc8235050f91dc5eeb3253d5affe5'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
