#!/bin/sh
digest='0095792bb9be166e713f9838e3f0b0579225e5a0b6d3520a7ca31b788c5737f5'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
