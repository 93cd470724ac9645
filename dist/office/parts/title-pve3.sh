#!/bin/sh
digest='3b96f0d9b8ae0cfd6551791b36c28fbe7e5252ca8ebcfdd82d9930d192fb1282'
# Sets up node pve3 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve3: sh pve3.sh COMMAND [OPTION...]
