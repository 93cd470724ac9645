#!/bin/sh
digest='170fcf5ce8ec53b737d73eaa993d7479e32c2105143e69dc68eeb7fcaee8d217'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
