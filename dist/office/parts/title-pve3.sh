#!/bin/sh
digest='4e5ee113e692b793bbf9ccfda32e92a6cb7a5c4423f7a74b8be416596822758b'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
