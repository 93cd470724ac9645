#!/bin/sh
digest='5be5ad804ac89836ef7bb8504600d9838322d0f78555879bea8590c6c87448ff'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
