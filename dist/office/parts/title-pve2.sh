#!/bin/sh
digest='71ebf488d83d79ef8979a13253fe6312abb6cf7b5c1d7f6d6286ff3154a81c1e'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
