#!/bin/sh
digest='b1a2470551632692a379596dab1850bea694304d38710b70f30013b05a33e21b'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
