#!/bin/sh
digest='e728f33b954f23ee42db7ffd6e8d377e24b7604e3176a67a90b9b09cd5af633f'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
