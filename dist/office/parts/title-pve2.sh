#!/bin/sh
digest='84f36a2417bb24be9f9352c619948969a2e81617947e265e78e4ebf750a4682c'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
