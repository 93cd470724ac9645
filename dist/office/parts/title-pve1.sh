#!/bin/sh
digest='4e709b08a3d42c676b7c827ce99d5df8089021e1f1aa42cd16b7158bdb3d1d0d'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
