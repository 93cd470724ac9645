#!/bin/sh
digest='223b95638d1e8febe54c6da33cc48c4d34bb4fa71d5f12f005896dcb24341b0e'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
