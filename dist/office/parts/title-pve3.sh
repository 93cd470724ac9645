#!/bin/sh
digest='b8ea5f892d2a83310e0622719f424b129e895da36491ce75bce5f84c2302bee6'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
