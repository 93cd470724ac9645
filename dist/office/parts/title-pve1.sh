#!/bin/sh
digest='43c8d18bdf105d78c9f7e14a101bd918fbd2596ee5b06f6cbb7ded52f2f56568'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
