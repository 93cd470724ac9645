#!/bin/sh
digest='e7f38799f2afe59eff94e1d4609be15a95b079afad65a8624572c0e7e78a6125'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
