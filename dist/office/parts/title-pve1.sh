#!/bin/sh
digest='0a2a114dcac46b09c21c812118a705827c408da7d5bc333230eca9156271af4c'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
