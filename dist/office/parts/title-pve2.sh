#!/bin/sh
digest='a35ade8db4e28dd071ebef0c088a9ac2efbab43e0504494f1df88b40f9b1fa0f'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
