#!/bin/sh
digest='759cc806f95d259b19654f2fff7f40eb6f88dc6a14248930cc6391cd16dde6e6'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
