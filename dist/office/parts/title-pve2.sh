#!/bin/sh
digest='7a5ab1d36b79c3c8ae71728a344696cdafd66d40a7365844cbbb5c759c32503b'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
