#!/bin/sh
digest='98d34c54e7e0a188e466bc54b15955e341536d174347d5948ea31fb55e409be5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
