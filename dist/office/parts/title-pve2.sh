#!/bin/sh
digest='ea2c370bb2c0ba45fdcbc29b4e0292984d6dae84150af370816f12d0d8c10297'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
