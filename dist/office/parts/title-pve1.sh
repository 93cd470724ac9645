#!/bin/sh
digest='498c3afb59497591f4494564e7f95e79d3df8d82f298c88b1a578370576a9c6d'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
