#!/bin/sh
digest='c8cd6c3aafc37ce60a68876f38c6b6ec194ee5f59356606d49bd1a64971a298b'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
