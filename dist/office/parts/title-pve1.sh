#!/bin/sh
digest='214ac260a5d59468ac8d07ad02f5217d9401db72976b285553a8e9ad9627405f'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
