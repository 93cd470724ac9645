#!/bin/sh
digest='d33a8ae4211c0a7821d4bd3a3698a17edd21e42a8afe04611807bb9e27caea36'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
