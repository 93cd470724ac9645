#!/bin/sh
digest='ef972eaf3c3dff93b177bdfab90f7d2eb9424d8dec1e4aee0b3d2cc7e555d640'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
