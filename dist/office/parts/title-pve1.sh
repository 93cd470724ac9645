#!/bin/sh
digest='ff0fadab4c2a55e1dab1d001b37e3d61b0c7486b9a4cf9954cd06f1eaf4cc735'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
