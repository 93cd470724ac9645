#!/bin/sh
digest='deb105c4ad4f2f8d5a937c39c3befd38f0ccadff40b1ededb2c1511dbdd5d9cf'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
