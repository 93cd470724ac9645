#!/bin/sh
digest='f8315bac2388fad898008af5d25dca19f57bea7dcb9d0be0fd0caa6d627edbc6'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
