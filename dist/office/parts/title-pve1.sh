#!/bin/sh
digest='83d613ec3f03c57225052fd1f9802e217f5fcf83441ec9f7b35c6b62cf5936d2'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
