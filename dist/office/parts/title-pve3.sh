#!/bin/sh
digest='03f3e984b40154365cb5ce3528ac5df0b8f0a14356fb36d48310cec7c6a2c4d4'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
