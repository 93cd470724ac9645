#!/bin/sh
digest='ce12099fc6863d3d13692dce47299e2dba7627024b9dc87868a325b1576fdadb'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
