#!/bin/sh
digest='21fca3adf4a61222e7bac7ab2d2542c08ea91d1ab01c3ad6825278c18e377176'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
