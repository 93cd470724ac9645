#!/bin/sh
digest='6d1d671b8e754a8cf87fa0cdf29e62e38f1e91b185c4c0e43e06dd450300e063'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
