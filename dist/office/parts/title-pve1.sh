#!/bin/sh
digest='7ec42cb1308fdc866a5f2a738a58a0b5a3c8f638eeeaa5de0fdc0d4c94fd2d51'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
