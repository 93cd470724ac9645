#!/bin/sh
digest='c5e3ec3207a59e1f6ea8dfafd513ffe8b327811e2faf169c627aff83ee2c42bc'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
