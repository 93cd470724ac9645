#!/bin/sh
digest='74fde5d8e4c7470bcb8c9a6b2b5ebc2bd185c82eede7a6311ec368ab0bbd44d7'
# Sets up node pve1 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node creates the cluster: apply its script before all others.
#
# Run it as root on pve1: sh pve1.sh COMMAND [OPTION...]
