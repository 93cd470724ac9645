#!/bin/sh
digest='33ebd917980ac0a7b1e6cd66f3140e6d0dd4e0367b78bf7d07fd0ddc874fb13b'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
