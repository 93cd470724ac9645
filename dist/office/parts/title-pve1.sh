#!/bin/sh
digest='6eca12db574adf552d7bd3f1deff917ca2788ec7c73dff3dbd20764e6ccc40fd'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
