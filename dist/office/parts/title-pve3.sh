#!/bin/sh
digest='09474746bbaa7dc0248d8b92ee9f25edba86c22f81b20f42178dbfe4e528a9e0'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
