#!/bin/sh
digest='dfc3f076432c941711cd7bf2deee1145e8841ef2cf36ced7ba0a48c759095fbf'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
