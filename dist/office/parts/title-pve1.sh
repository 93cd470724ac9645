#!/bin/sh
digest='8d236c6c3dc6a076315020b0c6dd6a9e336b90650262f76cdc108d31472c4ecf'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
