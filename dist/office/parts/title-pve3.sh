#!/bin/sh
digest='62ff12bb934bacfd37f54149ced8289c04c125c6d7e483bbed68f81ad5505c2d'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
