#!/bin/sh
digest='457eb2fd4835b8a2eb5bd5bcaea725d926fe795c57b07f6d8894a9fafe86ea6c'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
