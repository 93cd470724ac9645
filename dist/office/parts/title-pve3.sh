#!/bin/sh
digest='89b35678b91cacc78508cf2e4171fd4c537da7eaf0cd2b826db3eb00e18400d2'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
