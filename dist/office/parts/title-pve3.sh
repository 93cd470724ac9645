#!/bin/sh
digest='d10548f3ea444eeba0397f614da3f3a11da58fefe5f8606d046ed5bc9273e6e0'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
