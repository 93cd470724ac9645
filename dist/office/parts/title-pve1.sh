#!/bin/sh
digest='e8d7aef61610251b378a496ee3d6b3fd0d5e74d132950472b2b533302809a04f'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
