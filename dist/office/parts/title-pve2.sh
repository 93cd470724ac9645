#!/bin/sh
digest='d5cdeb94edf4897e6da01cf7ccfb0c3466e879221a2dc9f57b967770366e619b'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
