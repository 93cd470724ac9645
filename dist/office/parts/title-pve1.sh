#!/bin/sh
digest='28b438a00fd4c11993e97f0afec45aa81e7afb77edf1544fe247924668c4d1a5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
