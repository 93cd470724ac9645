#!/bin/sh
digest='f0cdd613f07f160754dd8dd12a1727eadb4d88729a08fac0fa047d2e41883de3'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
