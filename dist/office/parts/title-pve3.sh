#!/bin/sh
digest='95957cfdff8b90fa1e589f0957e7f9c55d874b113edb9ce24bdeb5d9de23d86d'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
