#!/bin/sh
digest='0aea02f9b1fe57700f06875c030fd881f783c3d46a30b042732e7e4aba7e7dff'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
