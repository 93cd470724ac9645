#!/bin/sh
digest='8baa0e72f597c76b8d38cfba4056fb2a494c6f98e3ab868657596d0618e8d591'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
