#!/bin/sh
digest='3528189dcb6491e2ec09679fc40db6a3b94e9e6b9a5bb8f8b0d647bd38e8060f'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
