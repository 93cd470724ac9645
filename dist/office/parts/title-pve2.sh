#!/bin/sh
digest='c829ccb71dea3427f9f56ab23085b2805645da01b2e23f0824cfe03dd6bb2170'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
