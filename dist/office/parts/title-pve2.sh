#!/bin/sh
digest='e2661eb9b12c4bcc2bf986d70444c36e0211f51d76814fe5bc34954bb31ff339'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
