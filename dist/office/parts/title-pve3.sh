#!/bin/sh
digest='86ec7cd2ccb03ec4c1bd1e4110f7ee6b66d18e2909e7e03c359217a0580b5f12'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
