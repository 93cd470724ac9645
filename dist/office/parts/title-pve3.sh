#!/bin/sh
digest='a0f61a5c043c3474de5919d4a4478aeb1c5e13ebdc0b3734436bb248f40b735b'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
