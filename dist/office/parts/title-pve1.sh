#!/bin/sh
digest='afcabdac94260ef55c22abebac14659459deb0cca23459ea76c7d1da94d9eb4b'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
