#!/bin/sh
digest='b5b1abc73d0088bc036a46c034045ba1ffbac2af2ee59764cf8f1c7d1a3893bc'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
