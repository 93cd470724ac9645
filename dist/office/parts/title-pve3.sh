#!/bin/sh
digest='f1117aa0a59e74a90ebc7a9c2f977564a1ffea6f4a3ef0298aec7fcfba6a3e8c'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
