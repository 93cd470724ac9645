#!/bin/sh
digest='0de434ecf0284d26bd67caf2abc9ae9f02c011f62e54766d47ccf307aa2a74a6'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
