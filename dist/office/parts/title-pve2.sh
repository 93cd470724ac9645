#!/bin/sh
digest='fe3bd96eb1fa91c5a511642a9aaec7e296e63429351337bb5237c6ffd69919af'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
