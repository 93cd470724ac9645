#!/bin/sh
digest='f39cdcee81f48330878139541c287b79979cc3c5c3925a7ef14cd01e608835fc'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
