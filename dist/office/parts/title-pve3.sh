#!/bin/sh
digest='6ae4df5cf26eebb8913f24f4add8eb2c2c9f005118384d739148a4d32d5a2669'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
