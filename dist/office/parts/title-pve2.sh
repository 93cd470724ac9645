#!/bin/sh
digest='0d6fce1755439cf61c414c9154c3a1638a4cf74e7d22f8eb3f43a5f531050abd'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
