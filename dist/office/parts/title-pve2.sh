#!/bin/sh
digest='ed1d959de048429fd4d5694bae3501fee9ee975ea5e68aad07b523baa20e7ab1'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
