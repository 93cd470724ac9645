#!/bin/sh
digest='f6cf6cc188e2399bfa69e9620ce3f0ef3d8638a733abc3186a4e0e9f690cfe08'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
