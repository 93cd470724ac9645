#!/bin/sh
digest='0a9c5f8d30e9c9c5bb4cdee127f270cfd8d06897867c882dd8d4028171f92d8d'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
