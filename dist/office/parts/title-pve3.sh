#!/bin/sh
digest='346c6e03f52c0f93fcd897866bdabf49e6e57d0f50d848a5b9b1ed576881494a'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
