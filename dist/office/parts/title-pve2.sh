#!/bin/sh
digest='0c0cb09f40f884f18bba8eb60bd433e7e8d9c02d73b1669f9c23b1b7991f0757'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
