#!/bin/sh
digest='be457abf822932b29868e37f33d9a6e9fa2fa59ed4cf897c1ba8b46dae844af3'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
