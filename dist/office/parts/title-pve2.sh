#!/bin/sh
digest='898fd467d2e8af7107684d25bf9b9ae6f5b32c20c144b5aca73f850b2437b5f7'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
