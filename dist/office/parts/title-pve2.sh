#!/bin/sh
digest='676f052eafcc1aba2bcaaeebb577fb1b0b122f1b3bd91fbe4cd0bd3d03f50b46'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
