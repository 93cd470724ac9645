#!/bin/sh
digest='1a00b322f80f85a8f2d3cae04a08af71c6416fd73bf991dfcd67e640c54f07b3'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
