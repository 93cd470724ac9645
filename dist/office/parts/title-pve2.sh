#!/bin/sh
digest='38c7dc2cb0ff0752aafdcd8571d35861f72a860d6a1f33bb72f8338d20148c8a'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
