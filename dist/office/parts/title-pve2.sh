#!/bin/sh
digest='d56b872dd8457dde7f33dfcbc61ae7ae30fe832dd52c7965574bcded43eafb12'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
