#!/bin/sh
digest='67cdcb58ff063d6af3593fbdceff96adcb0cc31783b3e9fbff6d7bb959bf7b7e'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
