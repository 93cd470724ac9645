#!/bin/sh
digest='c49bacf8fbc910e16f0a1b0296640b2e34e9dfe521b40a8b77ea07d7733aec6e'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
