#!/bin/sh
digest='4e7fcc8309e0b90acab38dfad7ed5d4aa1786c89cbda7558a612ceadb73b6c9f'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
