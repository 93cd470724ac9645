#!/bin/sh
digest='a98d3c126e86f2ec8b172f67132f4209de33dad4db9b7f9441e6e6b22e38eb8c'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
