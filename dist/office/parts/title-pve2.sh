#!/bin/sh
digest='5f4d42cef79a0e602d7fee1c43af5280d25b6403fd10b86cd9852fc3f45ab96f'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
