#!/bin/sh
digest='e9af254c533221eee76966e1359ab41a9ac7cf625ed462af0ae563c8446b6d37'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
