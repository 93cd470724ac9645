#!/bin/sh
digest='df48b5072198802b1110d70b150d2497c688e67c84d1b7be0a4fe4a028ae05b4'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
