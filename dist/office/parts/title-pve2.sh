#!/bin/sh
digest='bc1f2d794a4a9b845345acdf5e9fc5c4680eead83cffffcd130915ae9ac5bd4c'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
