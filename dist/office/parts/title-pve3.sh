#!/bin/sh
digest='9bcaa62b5259ea16d9aebcaae830d7f2aa72a1e603c35a1d31acae65757fef65'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
