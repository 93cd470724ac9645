#!/bin/sh
digest='11efbd92f0363628d013a9a0061cadaa4efd4072e4d14bd8320947365dbd5f45'
# Sets up node pve2 of the Proxmox VE cluster mypve: ALT p8, Proxmox VE 4.4,
# corosync 2, etcnet.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
