#!/bin/sh
digest='ff774e6cd2c44fb924658204badb25ecda17a4a76b5257f9a777bdba803d3555'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
