#!/bin/sh
digest='f90456a02041f6558c6c9c816ada2a1387b02696fbcaf580308d36a0ca52a5c7'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
