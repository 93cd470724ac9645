#!/bin/sh
digest='34c8523be6627c08f6de9994aaf1df2a7c0c9884aa464968e712895e1cddc7ad'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
