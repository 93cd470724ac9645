#!/bin/sh
digest='02a6fe2d9a70fec316cf80965d59e6c4ca3e0078c8f6c724ab11be4f04cb4503'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
