#!/bin/sh
digest='7e75651621829fa6105b1b5ac2898a154878bc8e8b26dd7d3b82c57f467f6ef8'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
