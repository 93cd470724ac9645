#!/bin/sh
digest='e81ff8bda21fc6d68c6dddd6cadffc743b3bf6cc796ed51643483bcf16b88a4b'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
