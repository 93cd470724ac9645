#!/bin/sh
digest='81147a644066ba93ccc6f56815b8e74966c0b0c2ebd0eb8ae6c80d7c1ee7266b'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
