#!/bin/sh
digest='049d26c56a386cbd91d81c2c68958ea7ba8c7292b858e999036e6edf0c1967c5'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
