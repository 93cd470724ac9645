#!/bin/sh
digest='3f902f47ac7ab1e794733fcaaacfb7ab65fc8215cc4578a2d2ee2bac09e4dda5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
