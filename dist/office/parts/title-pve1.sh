#!/bin/sh
digest='afd919583612647816dbf1c9b97ec66de164afd34a6afc3d651b3f982a13c30f'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
