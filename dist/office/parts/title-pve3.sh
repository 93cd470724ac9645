#!/bin/sh
digest='9aa35549ff65d45e7158a12c38cf0fa801e4c6780bcd7f80a5a8b850eb3f0589'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
