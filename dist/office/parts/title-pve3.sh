#!/bin/sh
digest='dbceb0d636d8f475a411506f9c4fb772a426f19f3a8a9e8ded8396d90772a82d'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
