#!/bin/sh
digest='38e1b7870eaeb074c55546375301d0f1f2ed8144f2932d6c3f057a11a144dd79'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
