#!/bin/sh
digest='3efdf350494bca3826690f4a39a5aa3e69fc8f377ac1bf4eb8a0cc014d9cba72'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
