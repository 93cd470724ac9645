#!/bin/sh
digest='7662b31efbe1718b607e6586e2967d34af9b9fe366c3911850a1e02c038375cf'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
