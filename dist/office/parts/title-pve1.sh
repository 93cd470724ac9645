#!/bin/sh
digest='8ffc04b502f96826d6302fd239b03bc52add490a1ce7862243a26671b8c60de5'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
