#!/bin/sh
digest='2a86cfbcf15203130e4d35c4212f6b5ba9ee9e25d4518d837be32e527acb702c'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
