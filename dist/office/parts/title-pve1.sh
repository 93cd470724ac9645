#!/bin/sh
digest='bcc9e1b55144da54b55447a80cecbf79bf603abcc6f29b699134195b44c4a197'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
