#!/bin/sh
digest='4f3e1a3b9c29d89cf129186486b7434ac23768da3d4c33947171570827d16308'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
