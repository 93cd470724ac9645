#!/bin/sh
digest='f6412233ef96af249c2e20c1ceed4e29f90662fafda598bbc1579e4c0bf476fc'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
