#!/bin/sh
digest='2de4dfc5f735d4af589bae6e10a0bccec7c00b211f36f4caeffc3bf5fcd83a48'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
