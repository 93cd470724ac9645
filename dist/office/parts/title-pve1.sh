#!/bin/sh
digest='41d655f56e9f6e176f93179ea25736d4e7b1994d4737f5a072c3a04edb1f0be1'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
