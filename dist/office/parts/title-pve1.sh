#!/bin/sh
digest='437bad3d2532f30134a7798a20264002ca8b94ee91e4e66389e92e3f41e8a5ad'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
