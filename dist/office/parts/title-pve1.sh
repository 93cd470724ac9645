#!/bin/sh
digest='591a72b5354412c1ff759034311d675bb5b77042c6a6277c1318b760b0cd3ce0'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
