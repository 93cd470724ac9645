#!/bin/sh
digest='4d1c29aad5ee74db4618d613bfff7b5aab54c6345b5fa5e0ae6b13b3a4db0048'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
