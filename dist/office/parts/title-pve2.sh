#!/bin/sh
digest='482bb6a5a984dae0f3c6de24ee5544f4f849ef401e5bdde36511d083cf9fb23e'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
