#!/bin/sh
digest='7e9feba91b7b43af17728d5e31f2248335e1577ee1c21012cb6db3cd7fba1a40'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
