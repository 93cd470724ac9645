#!/bin/sh
digest='7fe3744ae25d55a737994c97f4898d20f15b3b31941c3db8815c6c05d27672ad'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
