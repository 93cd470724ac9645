#!/bin/sh
digest='daea04e6f6a3ec3ee1793cad5d7693afb53cef975ee4ee7d2de591ec41169b90'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
