#!/bin/sh
digest='a53caedad143927522f7d6d242ec6e10a9662c00ec9fa2a54b201082fd36ea59'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
