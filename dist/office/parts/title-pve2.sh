#!/bin/sh
digest='b03c4d33c7f0e07c895a02cc72fa33f62826f852a1e85b6e5037e937b1043319'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
