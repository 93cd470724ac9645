#!/bin/sh
digest='38c6d9396f43421feae9002d1a18d38c3fbe249a6fd347a26ab3fc9aec3d1e8c'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
