#!/bin/sh
digest='f4e199a7a35981fc4ecced0759f6c2597a0ba88d4c48a8abf1e38751ba02269a'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
