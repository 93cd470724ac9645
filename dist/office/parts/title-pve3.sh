#!/bin/sh
digest='f2e0658bbc9a7d93dd361b4014b079990d32d1cc864ca5c23a26a729ad5beaac'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
