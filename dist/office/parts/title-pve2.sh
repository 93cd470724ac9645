#!/bin/sh
digest='f5c06074fcfb98bfb0835f93bb6de91276f1e44964cd3b9c7cd34abc12b062bd'
# Sets up node pve2 of the Proxmox VE cluster office: Proxmox VE 9 on Debian
# 13 trixie, corosync 3, ifupdown2.
# This node joins through pve1: apply its script after that of pve1, one node
# at a time.
#
# Run it as root on pve2: sh pve2.sh COMMAND [OPTION...]
