#!/bin/sh
digest='f133d7ab0a985c7fb455c7f9b263f7453336abbe11b1b83efe7f7422e6ffbc9a'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
