#!/bin/sh
digest='914e1bc8b1f80b30fe4b99c4b3821a2d22e22a85d7a9d4d9da28e338eb0f59ab'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
