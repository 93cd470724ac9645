#!/bin/sh
digest='497af657e03abb6e7b9abcebe915a7b1ea1ff8094e8c8dcc749c87d053cf7c3e'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
