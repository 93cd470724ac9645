#!/bin/sh
digest='c97e1d9f0b9b627aa7b49e7ca54a5e81fe20ca0001443622be8459b5620ca33d'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
