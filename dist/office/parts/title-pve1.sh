#!/bin/sh
digest='288d946f4e0dfba6c457f95a900ad7d1e00206f29e58c5eb18252e034ab5e24f'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
