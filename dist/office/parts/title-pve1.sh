#!/bin/sh
digest='a037af3f388ac7c82921c169f5b4d1f031e9f3ce4a7316ddd8567f9ea1e5e8c5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
