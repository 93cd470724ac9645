#!/bin/sh
digest='3e8c02c264317f04429cf2622d00164adf0a21cfa9d2288847971f400e12d345'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
