#!/bin/sh
digest='e582a72c4a8f22c970fb3e701e72704b0eb9a8d9b32106af826a33cc5bddf35a'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
