#!/bin/sh
digest='61db2311de8a1c5c365c4c9296aabe739c1e971eeb1729cc7306fcace3f296b9'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
