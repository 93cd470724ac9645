#!/bin/sh
digest='1eac96e8a2820e8b508e728ee930f8026f9e717ab6d13620ce56e324f019aa9c'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
