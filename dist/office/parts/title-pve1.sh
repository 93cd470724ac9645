#!/bin/sh
digest='0fcf89b094b9fbbf763e73a2b053442ff458a1904ae7da4a5bb07e25dfee8acb'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
