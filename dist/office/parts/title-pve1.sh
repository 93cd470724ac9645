#!/bin/sh
digest='c9e3d5e4b473561b30cd84c98805a35c8d541c5fa5d131993585be808aebb0cd'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
