#!/bin/sh
digest='193340ba2d4caeaf44dbb99953d3cb92f0c2546544d1100351cdf7e274d47abb'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
