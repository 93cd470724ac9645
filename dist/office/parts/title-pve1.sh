#!/bin/sh
digest='f7e64e32b839c2a437e0333e5346b1a81f1e58ec3b1372308b02c37b8454bc53'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
