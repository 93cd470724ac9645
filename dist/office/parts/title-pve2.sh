#!/bin/sh
digest='790c5ff38ba4dd725985189dfae9f751ed1950d5f1b5612f2bafe65468f2bb3e'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
