#!/bin/sh
digest='cecad107868e945d147d177fe9194b4539a00fbbf90eaad26e4bed90654c3786'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
