#!/bin/sh
digest='91526484310e7b810cc2cbb33afe6a317f21acf726aa94bd3a69468c9f3c34ed'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
