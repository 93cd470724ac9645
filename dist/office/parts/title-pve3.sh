#!/bin/sh
digest='b64afcd9321a0323fa1ba0d37fddc70e5d5b30fd87c6e9b2ea4cf2de43539a4a'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
