#!/bin/sh
digest='21383d588b1b3c9a79868cae516473fb4fdf1bd0f26f543284df8a2fdae88e5a'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
