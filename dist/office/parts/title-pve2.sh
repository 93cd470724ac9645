#!/bin/sh
digest='228bfbddf04b1adb71957ab27dc452608f53999c321acb21946e79df3337e7d4'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
