#!/bin/sh
digest='85f6682914ddb7859d5d8ac76626fd62ebb31e53e44a34d0beaae5bfd575b805'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
