#!/bin/sh
digest='84ab3b2db3f942bc5ed12a36f15e0959dca8c8a7cd2091da9890825dcb72734e'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
