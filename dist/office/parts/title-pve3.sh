#!/bin/sh
digest='f6121f235ef296eb828399f8234e8bcc5675a4d4b0d8dabb48ec8bb4a12b0f1c'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
