#!/bin/sh
digest='fb7b92d39a02fd2a6418fdc19068ce2ed5027d12fbcb8e9c2c8279c5ded968f4'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
