#!/bin/sh
digest='cf8cd10a8de6286a814f28c1275269fb08b61d496f81edc3a7f3f5e910773c3b'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
