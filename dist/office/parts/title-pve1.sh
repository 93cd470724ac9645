#!/bin/sh
digest='07da0e4c482a6d50f55ddd2aef40e8f519b7efa16709576fe3bc67d7a49adfdd'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
