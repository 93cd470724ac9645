#!/bin/sh
digest='3e6288a3a6cd67bad0cfa822c5db831da8464930a60dfc6b9324d5c6021c2cbf'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
